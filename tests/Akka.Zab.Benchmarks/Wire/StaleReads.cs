using System.Diagnostics;
using System.Text;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.Wire;

/// <summary>Writes through one follower, and after the reply reads at the other one, without <c>sync</c>.</summary>
internal static class StaleReads
{
    /// <summary>Returns the percentage of the reads that missed the write.</summary>
    /// <param name="ensemble">Three running servers.</param>
    /// <param name="pause">The time between the write's reply and the read.</param>
    /// <param name="duration">How long to measure.</param>
    public static async Task<double> RunAsync(Ensemble ensemble, TimeSpan pause, TimeSpan duration)
    {
        int[] followers = [.. ensemble.Shape.Ids.Except([await ensemble.LeaderAsync()])];
        using var writer = await RawSession.OpenAsync(ensemble.Endpoint(followers[0]));
        using var reader = await RawSession.OpenAsync(ensemble.Endpoint(followers[1]));
        var path = $"/stale-{writer.SessionId:x}";
        Replies.Check(await reader.CreateAsync(path));
        var (reads, stale) = (0, 0);
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < duration; reads++)
        {
            var value = $"{reads}";
            Replies.Check(await writer.SetAsync(path, Encoding.UTF8.GetBytes(value)));
            // Task.Delay would round a millisecond up to the resolution of the timers.
            if (pause > TimeSpan.Zero) Thread.Sleep(pause);
            if (await reader.GetAsync(path) != value) stale++;
        }

        await Task.WhenAll(writer.CallAsync(RequestType.CloseSession), reader.CallAsync(RequestType.CloseSession));
        return 100.0 * stale / reads;
    }
}
