using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Failures;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>Freezes leaders with SIGSTOP.</summary>
internal static class LeaderFreezes
{
    public static Row Row { get; } =
        new("freeze", "leader frozen: longest time without an acknowledged write, ms", false, Part.Freeze);

    /// <summary>Gives each turn a new ensemble, because Akka.Zab waits longer after recent elections.</summary>
    public static async Task RunAsync(Bench bench)
    {
        var leader = new SilentLeader(bench.Ensemble, network: null);
        // Timeouts decide the result, so the ensembles share the time of one warm-up.
        var settings = bench.Settings with { WarmUpSeconds = bench.Settings.WarmUpSeconds / bench.Settings.Turns };
        for (var turn = 0; turn < settings.Turns; turn++)
        {
            await ShortRows.StartForSingleWritesAsync(bench with { Settings = settings }, new Shape());
            await bench.TakeTurnAsync(async inTurn =>
            {
                var fault = await leader.TryMeasureAsync(isCut: false)
                    ?? throw new InvalidOperationException("The leader changed without a fault.");
                inTurn.Add(Row.Key, fault.GapMs);
            });
        }

        await bench.Ensemble.StopAsync();
    }
}
