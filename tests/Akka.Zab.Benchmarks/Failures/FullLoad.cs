using System.Diagnostics;
using Akka.Zab.Benchmarks.Backups;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>Saturates an ensemble with <c>zkflood</c>, in alternating turns of sets and of the mixed load.</summary>
internal sealed class FullLoad(Ensemble ensemble, LoadTools tools)
{
    private static readonly TimeSpan LongestTurn = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan BackupDelay = TimeSpan.FromSeconds(3);

    /// <summary>Runs the load, and describes its throughput and its failures.</summary>
    /// <param name="duration">The time for all turns.</param>
    /// <param name="backup">The file to which the leader is backed up during each turn; null for no backups.</param>
    public async Task<string> RunAsync(TimeSpan duration, string? backup = null)
    {
        var turns = 2 * (int)Math.Ceiling(duration / LongestTurn / 2);
        List<(string Mode, double PerSecond)> results = [];
        var (failures, backups) = (0, 0);
        for (var turn = 0; turn < turns; turn++)
        {
            var mode = turn % 2 == 0 ? "set" : "mixed";
            var backingUp = backup is null ? Task.FromResult(false) : TryBackUpAsync(backup);
            // zkflood exits when it loses a connection. The load goes on, also for as long as the backup does.
            var watch = Stopwatch.StartNew();
            for (TimeSpan left; (left = (duration / turns) - watch.Elapsed) > TimeSpan.Zero || !backingUp.IsCompleted;)
            {
                if (await TryFloodAsync($"-m {mode} -d {Math.Max(left.TotalSeconds, 2):f1}") is { } perSecond)
                    results.Add((mode, perSecond));
                else
                    failures++;
            }

            backups += await backingUp ? 1 : 0;
        }

        var rates = results.GroupBy(static result => result.Mode)
            .Select(static mode => $"{mode.Key} {mode.Average(static result => result.PerSecond):n0}/s");
        return string.Join(", ", rates.Append($"{failures} failed runs of zkflood"))
            + (backup is null ? "" : $", {backups} of {turns} backups succeeded");
    }

    private async Task<double?> TryFloodAsync(string arguments)
    {
        try
        {
            return (await tools.RunAsync("zkflood", ensemble, arguments))["ops_per_s"];
        }
        catch (InvalidOperationException e)
        {
            await Console.Error.WriteLineAsync(e.Message);
            await ensemble.AllServeAsync();
            return null;
        }
    }

    private async Task<bool> TryBackUpAsync(string file)
    {
        await Task.Delay(BackupDelay);
        try
        {
            await BackupRun.MeasureAsync("backup", file, "--servers", ensemble.Host(await ensemble.LeaderAsync()));
            return true;
        }
        catch (InvalidOperationException e)
        {
            await Console.Error.WriteLineAsync(e.Message);
            return false;
        }
    }
}
