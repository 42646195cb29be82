using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Benchmarks.Wire;

namespace Akka.Zab.Benchmarks.SideBySide;

/// <summary>
/// Counts what the clients of the surviving servers notice when the leader is killed under a mixed load. The load pauses while the
/// killed server restarts; a connection that has survived is used again for the next kill.
/// </summary>
internal static class KeptConnections
{
    private const int ClientsPerServer = 4;

    private static readonly TimeSpan Before = TimeSpan.FromMilliseconds(200);

    public static async Task RunAsync(Bench bench)
    {
        var ensemble = bench.Ensemble;
        await ensemble.StartAsync(new Shape());
        var servers = ensemble.Shape.Servers;
        var count = servers * ClientsPerServer;
        (int Server, MixedClient Client)[] clients = [.. Enumerable.Range(0, count).Select(i => (i % servers + 1, new MixedClient(
            ensemble.Ports[i % servers], $"/mixed-{i}", $"/mixed-{(i + 1) % count}", bench.Settings.RefusedPercent, seed: i)))];
        List<ClientOutcome[]> kills = [];
        try
        {
            while (kills.Count < bench.Settings.Kills)
            {
                var leader = await ensemble.LeaderAsync();
                kills.Add(await KillAsync(ensemble, leader, clients));
                await Console.Error.WriteLineAsync($"{ensemble.Name}, kill {kills.Count}: {Describe(kills[^1])}");
                await ensemble.RejoinAsync(leader);
            }
        }
        finally
        {
            foreach (var (_, client) in clients)
                client.Dispose();
            Report(bench, kills);
        }

        await ensemble.StopAsync();
    }

    private static async Task<ClientOutcome[]> KillAsync(Ensemble ensemble, int leader, (int Server, MixedClient Client)[] clients)
    {
        await Task.WhenAll(clients.Select(static one => one.Client.ConnectAsync()));
        var killed = new TaskCompletionSource();
        var running = Task.WhenAll(clients.Select(one => Task.Run(() => one.Client.RunAsync(killed.Task))));
        await Task.Delay(Before);
        ensemble.Kill(leader);
        killed.SetResult();
        return [.. (await running).Where((_, i) => clients[i].Server != leader)];
    }

    private static void Report(Bench bench, List<ClientOutcome[]> kills)
    {
        if (kills.Count == 0)
            return;
        ClientOutcome[] all = [.. kills.SelectMany(static kill => kill)];
        // Means, because the median of the kills would hide a rare error.
        bench.Add("kept", 100.0 * all.Count(IsKept) / all.Length);
        bench.Add("disconnects", (double)all.Count(static outcome => outcome.Disconnected) / kills.Count);
        bench.Add("errors", (double)all.Sum(static outcome => outcome.Errors.Count) / kills.Count);
        Console.WriteLine($"{bench.Ensemble.Name}, {kills.Count} leader kills: {Describe(all)}");
        Console.WriteLine();
    }

    private static bool IsKept(ClientOutcome outcome) => outcome is { Disconnected: false, Errors.Count: 0 };

    private static string Describe(ClientOutcome[] outcomes)
    {
        var errors = outcomes.SelectMany(static outcome => outcome.Errors).CountBy(static kind => kind)
            .Select(static kind => $"{kind.Key} × {kind.Value}").DefaultIfEmpty("none");
        return $"{outcomes.Count(IsKept)} / {outcomes.Length} connections kept; errors: {string.Join(", ", errors)}";
    }
}
