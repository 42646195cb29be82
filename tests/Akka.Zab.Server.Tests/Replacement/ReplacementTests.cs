using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Server.Tests.Examples;

namespace Akka.Zab.Server.Tests.Replacement;

/// <summary>A rolling upgrade to a later version of the program.</summary>
[Trait("Tier", "System")]
public class ReplacementTests
{
    [Fact]
    public async Task Servers_are_upgraded_one_at_a_time_while_clients_write()
    {
        using var next = await NextVersion.BuildAsync();
        await using var servers = new ExampleServers { Environment = { ["ZAB_SECRET"] = "a secret of the ensemble" } };
        for (var id = 1; id <= 3; id++) servers.Start("three-servers.conf", id);
        using var system = ActorSystem.Create("application", ConfigurationFactory.ParseString(
            """
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote { retry-gate-closed-for = 200ms, dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            """));
        await using var one = new SteadyWriter(await servers.ConnectAsync(), "one");
        await using var other = new SteadyWriter(
            await ZabClient.ConnectAsync(
                system, [.. Enumerable.Range(1, 3).Select(id => $"akka.tcp://zab@127.0.0.1:{servers.AkkaPort(id)}")]),
            "other");
        await WriteAsync();

        var replaced = new Dictionary<int, ZabProcess>();
        for (var id = 1; id <= 3; id++)
        {
            // Another server leads meanwhile, so each one returns as a follower. The last one follows an upgraded leader.
            var server = replaced[id] = await servers.ReplaceAsync("three-servers.conf", id, next.Program, WriteAsync);
            if (id == 3) await server.LineAsync("The leader's motto: onward");
            var serving = await server.LineAsync("serving in epoch");
            if (id == 3) await replaced[serving[^1] - '0'].LineAsync("Server 3 says good day");
            await WriteAsync();
        }

        await one.StopAsync();
        await other.StopAsync();
        for (var id = 1; id <= 3; id++)
        {
            await using var client = await servers.ConnectAsync(hosts: servers.ClientAddress(id));
            await client.SyncAsync();
            Assert.Empty(one.Acknowledged.Concat(other.Acknowledged).Except((await client.GetChildrenAsync("/")).Names));
        }

        Task WriteAsync() => Task.WhenAll(one.SomeMoreAsync(), other.SomeMoreAsync());
    }
}
