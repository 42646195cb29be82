using System.Net;
using Akka.Zab.Server.Tests.Dependents;
using Akka.Zab.Server.Tests.Examples;

namespace Akka.Zab.Server.Tests.Replacement;

/// <summary>A rolling upgrade from 0.2, which holds no connections. A variable names its <c>zab.dll</c>.</summary>
[Trait("Tier", "System")]
public sealed class EarlierReleaseTests : IDisposable
{
    const string Variable = "ZAB_EARLIER_PROGRAM";
    const string Example = "three-servers.conf";

    static readonly string? _earlier = Environment.GetEnvironmentVariable(Variable);

    readonly string _folder = Directory.CreateTempSubdirectory("zab-release-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [OptInFact(Variable)]
    public async Task Connections_are_held_only_once_the_leader_is_upgraded_and_no_write_is_lost()
    {
        int[] ids = [1, 2, 3];
        await ReleasedProgram.CheckOutAsync("2e507a0", _folder);
        await using var servers = new ExampleServers
        {
            Examples = Path.Combine(_folder, "hocon"),
            Environment = { ["ZAB_SECRET"] = "a secret of the ensemble" },
        };
        foreach (var id in ids) servers.StartBuild(Example, id, _earlier!);
        await using var writer = new SteadyWriter(await servers.ConnectAsync(new() { SessionTimeout = TimeSpan.FromSeconds(40) }), "w");
        var leader = await LeaderAsync();
        foreach (var follower in ids.Except([leader])) await UpgradeAsync(follower);

        using (var closed = await RawSession.OpenAsync(Endpoint((leader % 3) + 1)))
        {
            await UpgradeAsync(leader);
            Assert.Null(await closed.NextAsync());
        }

        leader = await LeaderAsync();
        using var held = await RawSession.OpenAsync(Endpoint((leader % 3) + 1), timeoutMs: 40_000);
        await servers.ReplaceAsync(Example, leader, ZabProcess.Program, async () => Assert.Equal(0, await held.CreateAsync("/held")));

        await LeaderAsync();
        await writer.StopAsync();
        foreach (var id in ids)
        {
            await using var client = await servers.ConnectAsync(hosts: servers.ClientAddress(id));
            await client.SyncAsync();
            Assert.Empty(writer.Acknowledged.Append("held").Except((await client.GetChildrenAsync("/")).Names));
        }

        IPEndPoint Endpoint(int id) => IPEndPoint.Parse(servers.ClientAddress(id));

        async Task UpgradeAsync(int id)
        {
            await servers.ReplaceAsync(Example, id, ZabProcess.Program, writer.SomeMoreAsync);
            await FourLetterClient.WaitUntilServingAsync(Endpoint(id).Port);
        }

        async Task<int> LeaderAsync()
        {
            foreach (var id in ids) await FourLetterClient.WaitUntilServingAsync(Endpoint(id).Port);
            var answers = await Task.WhenAll(ids.Select(id => FourLetterClient.AskAsync(Endpoint(id), "srvr")));
            return ids.Single(id => answers[id - 1].Contains("Mode: leader", StringComparison.Ordinal));
        }
    }
}
