using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Replica;
using Akka.Zab.TestKit;
using Akka.Zab.ZooKeeper;

namespace Akka.Zab.Testing;

/// <summary>
/// The TestKit's servers, linked by Akka.Remote on loopback. Unlike those of a <see cref="TestEnsemble"/>, they can be
/// reconfigured, have observers, and differ in their settings. Their timeouts outlast every test.
/// </summary>
internal sealed class LocalEnsemble(string settings = "") : IDisposable
{
    private readonly ServerSystems _systems = new();

    public int[] Ports { get; private init; } = FreePorts.Of(3);

    /// <summary>How many members there are, if not three.</summary>
    public int Size { init => Ports = FreePorts.Of(value); }

    /// <summary>How many of the last members are observers.</summary>
    public int Observers { get; init; }

    /// <summary>True to open a port for ZooKeeper's clients on each server.</summary>
    public bool HasClientPorts { get; init; }

    /// <summary>The largest frame that remoting takes.</summary>
    public string Frame { get; init; } = "4MiB";

    /// <summary>More of the transport's settings.</summary>
    public string Transport { get; init; } = "";

    /// <summary>More settings of a server's actor system, by its id.</summary>
    public Func<int, string> SystemSettings { get; init; } = static _ => "";

    /// <summary>Whether these settings have TLS.</summary>
    public bool Tls { get; init; }

    /// <summary>Those that are up, by their ids.</summary>
    public IDictionary<int, ActorSystem> Servers => _systems.Running;

    /// <summary>Where a server keeps its data.</summary>
    public string DataOf(int id) => _systems.DataOf(id);

    /// <param name="id">Which.</param>
    /// <param name="own">What this one has in <c>akka.zab</c> besides; null for what all have.</param>
    public void Start(int id, string? own = null)
    {
        var system = _systems.Start(id, ConfigOf(id, own));
        if (HasClientPorts) _ = ZooKeeperPort.Get(system);
    }

    public IPEndPoint ClientPort(int id) => ZooKeeperPort.Get(Servers[id]).Endpoint;

    /// <summary>The configuration of a server's actor system.</summary>
    /// <param name="id">Which.</param>
    /// <param name="own">What this one has in <c>akka.zab</c> besides; null for what all have.</param>
    public Config ConfigOf(int id, string? own = null)
    {
        var members = string.Join(", ", Ports.Select(
            (port, i) => $"{{ id = {i + 1}, address = \"akka.{(Tls ? "ssl." : "")}tcp://zab@127.0.0.1:{port}\""
                + (i < Ports.Length - Observers ? " }" : ", role = observer }")));
        var clientPort = HasClientPorts ? """client-port { host = "127.0.0.1", port = 0 }""" : "";
        return ConfigurationFactory.ParseString(
            $$"""
              {{FixtureSettings.MemberIn(DataOf(id))}}
              akka.actor.provider = remote
              akka.remote.retry-gate-closed-for = 100ms
              akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{Ports[id - 1]}}, maximum-frame-size = {{Frame}} }
              akka.remote.dot-netty.tcp { {{Transport}} }
              {{SystemSettings(id)}}
              akka.extensions = ["Akka.Zab.ZabExtensionProvider, Akka.Zab"]
              akka.zab {
                server-id = {{id}}, members = [{{members}}], tick-time = 200ms
                session-timeout { min = 10m, max = 1h }
                {{clientPort}}
                {{own ?? settings}}
              }
              """);
    }

    public async Task StartAllAsync()
    {
        for (var id = 1; id <= 3; id++) Start(id);
        await AllServeAsync(1, 2, 3);
    }

    /// <summary>From their next start on the servers are elsewhere.</summary>
    public void Move() => FreePorts.Of(Ports.Length).CopyTo(Ports, 0);

    public Task StopAsync(int id) => _systems.StopAsync(id);

    /// <summary>Waits until these servers serve in one epoch, with one of them as their leader.</summary>
    public Task AllServeAsync(params int[] ids) =>
        Convergence.WaitAsync([.. ids.Select(id => Servers[id])], Hang.Limit);

    public async Task<int> LeaderAsync() => (await Convergence.StatusAsync(Servers.Values.First(), Hang.Limit)).Leader;

    /// <summary>Waits until all running servers serve under one leader, and returns its id.</summary>
    /// <param name="except">The previous leader, which does not count.</param>
    public async Task<int> ElectedAsync(int except = 0)
    {
        // Convergence cannot be used here, because the leader does not count a removed server as synchronized.
        var statuses = await Poll.ForAsync(
            () => Task.WhenAll(Servers.Values.Select(system => Convergence.StatusAsync(system, Hang.Limit))),
            all => all[0].Leader != except
                && all.All(status => status.Serving && (status.Leader, status.Epoch) == (all[0].Leader, all[0].Epoch)),
            Hang.Limit, intervalMs: 5);
        return statuses[0].Leader;
    }

    /// <summary>A hash of everything that a server's tree holds.</summary>
    public async Task<string> DigestAsync(int id)
    {
        var replica = (await Zab.Get(Servers[id]).Actors).Replica;
        return (await replica.Ask<TreeSnapshot>(new GetTree(), Hang.Limit)).Tree.Digest();
    }

    public void Dispose() => _systems.DisposeAsync().AsTask().GetAwaiter().GetResult();
}
