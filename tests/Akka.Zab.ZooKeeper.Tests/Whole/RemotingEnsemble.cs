using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Tests.Hosting;

namespace Akka.Zab.ZooKeeper.Tests.Whole;

/// <summary>
/// Three voters in this process, linked by Akka.Remote. Unlike those of the TestKit, they can be reconfigured, have observers,
/// and differ in their settings.
/// </summary>
/// <param name="settings">HOCON for every server.</param>
/// <param name="observers">The number of observers; their ids start at 4.</param>
internal sealed class RemotingEnsemble(string settings, int observers = 0) : IAsyncDisposable
{
    const int Voters = 3;
    static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    readonly string _folder = Directory.CreateTempSubdirectory("zab-port-").FullName;
    readonly int[] _remotePorts = FreePorts.Of(Voters + observers);
    readonly Dictionary<int, ActorSystem> _servers = [];

    public ActorSystem SystemOf(int id) => _servers[id];

    public IPEndPoint Port(int id) => ZooKeeperPort.Get(_servers[id]).Endpoint;

    /// <summary>Starts a server, with HOCON that only this one has.</summary>
    public void Start(int id, string own = "")
    {
        var members = string.Join(", ", _remotePorts.Select((port, i) =>
            $"{{ id = {i + 1}, address = \"akka.tcp://zab@127.0.0.1:{port}\", role = {(i < Voters ? "participant" : "observer")} }}"));
        _servers[id] = ActorSystem.Create("zab", ConfigurationFactory.ParseString(
            $$"""
              akka.loglevel = WARNING
              akka.actor.provider = remote
              akka.remote.retry-gate-closed-for = 100ms
              akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_remotePorts[id - 1]}}, maximum-frame-size = 4MiB }
              akka.extensions = ["Akka.Zab.ZabExtensionProvider, Akka.Zab"]
              akka.zab {
                server-id = {{id}}, members = [{{members}}], tick-time = 200ms, data-dir = "{{_folder}}/{{id}}"
                client-port { host = "127.0.0.1", port = 0 }
                session-timeout { min = 1s, max = 1h }
              }
              {{settings}}
              {{own}}
              """));
        _ = ZooKeeperPort.Get(_servers[id]);
    }

    public Task ServeAsync(params int[] ids) => Convergence.WaitAsync([.. ids.Select(SystemOf)], _timeout);

    /// <summary>Waits until all running servers serve under one leader, other than <paramref name="except"/>, and returns its id.</summary>
    public async Task<int> LeaderAsync(int except = 0)
    {
        using var timeout = new CancellationTokenSource(_timeout);
        while (true)
        {
            // Convergence cannot be used here, because the leader does not count a removed server as synchronized.
            var all = await Task.WhenAll(_servers.Values.Select(system => Zab.Get(system).StatusAsync()));
            var (leader, epoch) = (all[0].Leader, all[0].Epoch);
            if (leader != except && all.All(status => status.Serving && status.Leader == leader && status.Epoch == epoch)) return leader;
            await Task.Delay(5, timeout.Token);
        }
    }

    public async Task StopAsync(int id)
    {
        _servers.Remove(id, out var system);
        await system!.Terminate().WaitAsync(_timeout);
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_servers.Keys.ToArray().Select(StopAsync));
        Directory.Delete(_folder, recursive: true);
    }
}
