using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;

namespace Akka.Zab.Testing;

/// <summary>An in-process application that joins the servers' Akka cluster.</summary>
internal sealed class Application : IAsyncDisposable
{
    private readonly ActorSystem _system;

    private Application(ActorSystem system) => _system = system;

    /// <summary>Joins, and waits until it is a member.</summary>
    public static async Task<Application> JoinAsync(params string[] servers)
    {
        var system = ActorSystem.Create("zab", ConfigurationFactory.ParseString($$"""
            {{FixtureSettings.ClusterNode}}
            akka {
              stdout-loglevel = OFF
              loglevel = OFF
              actor.provider = cluster
              cluster.seed-nodes = [{{string.Join(", ", servers.Select(server => $"\"{server}\""))}}]
              remote { retry-gate-closed-for = 200ms, dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            }
            """));
        var up = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Cluster.Cluster.Get(system).RegisterOnMemberUp(up.SetResult);
        var application = new Application(system);
        try
        {
            await up.Task.WaitAsync(Hang.Limit);
            return application;
        }
        catch
        {
            await application.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the uid of each node that is up, by address.</summary>
    public Dictionary<string, int> Nodes() => Cluster.Cluster.Get(_system).State.Members
        .Where(member => member.Status == MemberStatus.Up).ToDictionary(member => $"{member.Address}", member => member.UniqueAddress.Uid);

    /// <summary>Waits until the cluster has no node at an address.</summary>
    public Task WaitForRemovalAsync(string server) => Poll.UntilAsync(
        () => Cluster.Cluster.Get(_system).State.Members.All(member => $"{member.Address}" != server), Hang.Limit);

    /// <summary>Waits until a node is up at each address, with none of the earlier uids.</summary>
    public Task WaitForNodesAsync(IEnumerable<string> servers, params int[] earlier) => Poll.UntilAsync(
        () => Nodes() is var nodes
            && servers.All(server => nodes.TryGetValue(server, out var node) && !earlier.Contains(node)),
        Hang.Limit);

    /// <summary>Downs a node.</summary>
    public void Down(string server) => Cluster.Cluster.Get(_system).Down(Address.Parse(server));

    public async ValueTask DisposeAsync() => await _system.Terminate();
}
