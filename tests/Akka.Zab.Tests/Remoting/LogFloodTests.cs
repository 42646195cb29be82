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

    [Fact]
    public void A_long_run_is_no_flood() => Assert.Null(LogFlood.Find(string.Join(
        '\n', Enumerable.Range(0, 600).Select(i => $"[INFO][01/31/2026 08:{i / 60:00}:{i % 60:00}.000Z] retrying"))));
}
