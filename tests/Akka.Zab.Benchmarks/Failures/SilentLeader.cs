using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;
using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>What the clients of the other servers noticed of one silent leader.</summary>
/// <param name="IsCut">True if the leader was cut off, false if it was frozen.</param>
/// <param name="GapMs">The longest time in which none of them had a write acknowledged.</param>
/// <param name="Disconnects">The connections that they lost, until the old leader served again.</param>
internal sealed record SilentFault(bool IsCut, double GapMs, int Disconnects);

/// <summary>Silences the leader of a running ensemble, and measures its replacement.</summary>
/// <param name="ensemble">The servers.</param>
/// <param name="network">Their network; null on loopback, where a leader can only be frozen.</param>
internal sealed class SilentLeader(Ensemble ensemble, ServerNetwork? network)
{
    /// <summary>True to resume or reconnect the old leader; false to kill and restart it.</summary>
    public static readonly bool Resumes = Settings.Number("RESUME", 0) != 0;

    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(Settings.Number("SETTLING_SECS", 0.3));

    private readonly Random random = new(1);

    /// <summary>Injects one fault, and completes when every server serves again.</summary>
    /// <returns>Null if the leader changed before the fault, which was then not injected.</returns>
    public async Task<SilentFault?> TryMeasureAsync(bool isCut)
    {
        await Task.Delay(Settling);
        var leader = await ensemble.LeaderAsync();
        using var writers = new Writers(ensemble, ensemble.Shape.Ids.Except([leader]));
        await writers.WriteAsync();
        if (await ensemble.LeaderAsync() != leader)
            return null;

        var silence = new Silence();
        var fault = SilenceAsync(leader, isCut);
        await Task.WhenAll(fault, writers.WritePastAsync(fault, silence.Break));
        var gap = silence.LongestMs;

        await RecoverAsync(leader, isCut);
        await writers.WriteAsync();
        return new SilentFault(isCut, gap, writers.Disconnects);
    }

    private async Task SilenceAsync(int leader, bool isCut)
    {
        // The random part spans a whole heartbeat interval, because a new ensemble is always at the same point of it.
        await Task.Delay(random.Next(100, 400));
        if (isCut)
            await network!.IsolateAsync(leader);
        else
            await SignalAsync(leader, "STOP");
    }

    private async Task RecoverAsync(int leader, bool isCut)
    {
        if (!Resumes)
            ensemble.Kill(leader);
        if (isCut)
            await network!.HealAllAsync();
        else if (Resumes)
            await SignalAsync(leader, "CONT");
        if (!Resumes)
            ensemble.Launch(leader);
        // A resumed leader reports its old role until it learns of the new one, but it cannot commit in that role.
        await ensemble.AllServeAsync();
        using var returned = new Writers(ensemble, [leader]);
        await returned.WriteAsync();
    }

    private async Task SignalAsync(int server, string signal) =>
        await new Command("/bin/kill", $"-{signal}", $"{ensemble.ProcessOf(server)}").OutputAsync();
}
