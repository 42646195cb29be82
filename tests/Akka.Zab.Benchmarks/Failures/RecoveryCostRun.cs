using System.Diagnostics;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.SideBySide;
using Akka.Zab.Client;

namespace Akka.Zab.Benchmarks.Failures;

/// <summary>
/// What logged refusals and the result table cost the writes of <see cref="ZabClient"/>: against the build in
/// ZAB_BESIDE, or else against <c>sessions.hold = off</c>.
/// </summary>
internal static class RecoveryCostRun
{
    public static async Task RunAsync(int rounds, string work)
    {
        var other = Environment.GetEnvironmentVariable("ZAB_BESIDE");
        await using var on = new ZabEnsemble(Path.Combine(work, "on"));
        await using var off = new ZabEnsemble(Path.Combine(work, "off"), other, shift: 10)
        {
            MoreSettings = other is null ? "akka.zab.sessions.hold = off" : "",
        };
        var turns = new PairedTurns(on, off, rounds);
        await turns.StartAsync();
        foreach (var (inFlight, each) in ((int, int)[])[(256, 200), (16, 400), (1, 400)])
            await turns.CompareAsync($"{inFlight} in flight", servers => LoadAsync(servers, inFlight, each));
    }

    /// <summary>Writes through one client at each server. One set in a hundred is refused.</summary>
    private static async Task<(double, double)> LoadAsync(Ensemble servers, int inFlight, int each)
    {
        var value = new byte[128];
        var clients = await Task.WhenAll(servers.Shape.Ids.Select(id => ZabClient.ConnectAsync(servers.Host(id))));
        await clients[0].SetOrCreateAsync("/load", value);
        var began = Stopwatch.GetTimestamp();
        await Task.WhenAll(clients.SelectMany(zab => Enumerable.Range(0, inFlight).Select(async caller =>
        {
            for (var i = caller; i < caller + each; i++)
            {
                var isRefused = i % 100 == 0;
                Task set = zab.SetDataAsync(isRefused ? "/missing" : "/load", value);
                await set.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (set.IsFaulted != isRefused) throw new InvalidOperationException("A set had the wrong result.");
            }
        })));
        var (sets, elapsed) = (clients.Length * inFlight * each, Stopwatch.GetElapsedTime(began));
        foreach (var zab in clients) await zab.DisposeAsync();
        return (sets / elapsed.TotalSeconds, sets);
    }
}
