using Akka.Actor;
using Akka.Zab.Benchmarks.Ensembles;
using Akka.Zab.Client;

namespace Akka.Zab.Benchmarks.Soak;

/// <summary>Clients that come, write, watch and go. None leaves a znode behind, so the tree does not grow.</summary>
internal sealed class Churn(ZabEnsemble ensemble)
{
    /// <summary>The znode that every client watches and sets.</summary>
    public const string Shared = "/soak";

    private const string Application = """
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        """;

    /// <summary>Runs a session of <see cref="ZabClient"/> over ZooKeeper's protocol, and closes it.</summary>
    public async Task WireSessionAsync(int number)
    {
        await using var client = await ZabClient.ConnectAsync(ensemble.Host(ServerOf(number)));
        await WorkAsync(client);
    }

    /// <summary>Opens a session, sets a watch, and drops the connection, so that the session expires.</summary>
    public async Task BrokenSessionAsync(int number)
    {
        const int ephemeral = 1;
        using var session = await RawSession.OpenAsync(ensemble.Endpoint(ServerOf(number)), timeoutMs: 4_000);
        await session.CreateAsync($"{Shared}/broken-{number}", flags: ephemeral);
        await session.CallAsync(RequestType.AddWatch, frame => frame.String($"/absent-{number}").Int(0));
    }

    /// <summary>Runs an Akka application at a new address. Every second one ends without closing its session.</summary>
    public Task ApplicationAsync(int number) => InApplicationAsync(number, async client =>
    {
        await WorkAsync(client);
        if (number % 2 == 0) await client.DisposeAsync();
    });

    /// <summary>Makes the next server the leader.</summary>
    public Task TransferLeadershipAsync(int number) => InApplicationAsync(number, async client =>
    {
        await client.AddAuthAsync("digest", "super:soak"u8.ToArray());
        await client.TransferLeadershipAsync(ServerOf(await ensemble.LeaderAsync()));
    });

    private async Task InApplicationAsync(int number, Func<ZabClient, Task> work)
    {
        var system = ActorSystem.Create($"application-{number}", Application);
        try
        {
            await work(await ZabClient.ConnectAsync(system, [ensemble.AkkaAddress(ServerOf(number))]));
        }
        finally
        {
            await system.Terminate();
        }
    }

    private static async Task WorkAsync(ZabClient client)
    {
        var own = await client.CreateAsync($"{Shared}/client-", [], CreateMode.EphemeralSequential);
        await client.AddWatchAsync(own.Path);
        await client.ExistsAsync($"{own.Path}/absent", watch: true);
        await client.GetDataAsync(Shared, watch: true);
        await client.SetDataAsync(Shared, new byte[100]);
    }

    private int ServerOf(int number) => (number % ensemble.Shape.Servers) + 1;
}
