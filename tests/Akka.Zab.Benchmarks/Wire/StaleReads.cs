using System.Diagnostics;
using System.Text;
using Akka.Zab.Benchmarks.Ensembles;

namespace Akka.Zab.Benchmarks.Wire;

/// <summary>Writes through one server, and directly after the reply reads at another, without <c>sync</c>.</summary>
internal static class StaleReads
{
    /// <summary>Returns the percentage of the reads that missed the write.</summary>
    /// <param name="ensemble">Three running servers.</param>
    /// <param name="from">The role of the writer's server: leader or follower.</param>
    /// <param name="to">The role of the reader's server.</param>
    /// <param name="duration">How long to measure.</param>
    public static async Task<double> RunAsync(Ensemble ensemble, string from, string to, TimeSpan duration)
    {
        var leader = await ensemble.LeaderAsync();
        int[] followers = [.. ensemble.Shape.Ids.Except([leader])];
        using var writer = await RawSession.OpenAsync(ensemble.Endpoint(from == "leader" ? leader : followers[0]));
        using var reader = await RawSession.OpenAsync(ensemble.Endpoint(to == "leader" ? leader : followers[1]));
        var path = $"/stale-{writer.SessionId:x}";
        Replies.Check(await reader.CreateAsync(path));
        var (reads, stale) = (0, 0);
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < duration; reads++)
        {
            var value = $"{reads}";
            Replies.Check(await writer.SetAsync(path, Encoding.UTF8.GetBytes(value)));
            if (await reader.GetAsync(path) != value) stale++;
        }

        await Task.WhenAll(writer.CallAsync(RequestType.CloseSession), reader.CallAsync(RequestType.CloseSession));
        return 100.0 * stale / reads;
    }
}
