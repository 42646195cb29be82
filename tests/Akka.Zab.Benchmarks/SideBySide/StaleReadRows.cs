using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>The reads that miss a write, between each two roles, on one kind of network.</summary>
internal sealed class StaleReadRows(string prefix, string network, Part part)
{
    private static readonly (string From, string To)[] Ways =
        [("follower", "follower"), ("follower", "leader"), ("leader", "follower")];

    public static StaleReadRows OnLoopback { get; } = new("stale", "loopback", Part.Rounds);

    public static StaleReadRows Delayed { get; } = new("stale-1ms", "1 ms round trip", Part.Delay);

    public IEnumerable<Row> Rows => Ways.Select(way => new Row(
        $"{prefix}-{way.From}-{way.To}", $"missed writes, {way.From} to {way.To}, {network}, %", false, part, prefix));

    public async Task RunAsync(Turns turns, TimeSpan duration)
    {
        foreach (var (row, (from, to)) in Rows.Zip(Ways))
        {
            await turns.TakeAsync(row.Key, async bench =>
                [(row.Key, await StaleReads.RunAsync(bench.Ensemble, from, to, duration))]);
        }
    }
}
