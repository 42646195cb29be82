using Akka.Event;

namespace Akka.Zab.Tests.Remoting;

public sealed class LogFloodTests
{
    [Theory]
    [InlineData("peer", true)]
    [InlineData("audit (akka://zab)", false)]
    public void A_burst_in_Akkas_format_is_a_flood_unless_it_is_audited(string source, bool isFlood)
    {
        var entries = Enumerable.Range(0, 400).Select(i => new Warning(source, GetType(), $"0x{i:x} took {i} ms"));

        Assert.Equal(isFlood, LogFlood.Find(string.Join('\n', entries)) is not null);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_line_every_second_is_a_flood(int seconds, bool isFlood) =>
        Assert.Equal(isFlood, LogFlood.Find(TenMinutes(seconds)) is not null);

    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void A_search_can_leave_out_old_entries(int minute, bool isFound) =>
        Assert.Equal(isFound, TextLog.Contains(TenMinutes(1), "retrying", new DateTime(2026, 1, 31, 8, minute, 0)));

    private static string TenMinutes(int seconds) => string.Join('\n', Enumerable.Range(0, 600)
        .Where(i => i % seconds == 0).Select(i => $"[INFO][01/31/2026 08:{i / 60:00}:{i % 60:00}.000Z] retrying"));
}
