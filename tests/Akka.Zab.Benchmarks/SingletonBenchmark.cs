using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Zab.Benchmarks.SideBySide;
using Akka.Zab.Client.Leadership;
using Akka.Zab.TestKit;

namespace Akka.Zab.Benchmarks;

/// <summary>
/// Measures round trips through the proxy of <c>WithZabSingleton</c>, through Akka.NET's <c>ClusterSingletonProxy</c>,
/// and without a proxy. Two nodes of a cluster run in this process, on Akka.Remote's default transport.
/// </summary>
internal static class SingletonBenchmark
{
    private const string Name = "echo";

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(0.5);

    private static readonly int[] Windows = [1, 100];

    public static async Task RunAsync(int rounds)
    {
        await using var ensemble = await TestEnsemble.StartAsync();
        var settings = $$"""
            akka.loglevel = ERROR
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.zab.client { transport = wire, servers = ["{{ensemble.ConnectionString}}"] }
            """;
        using ActorSystem host = ActorSystem.Create("app", settings), other = ActorSystem.Create("app", settings);
        var seed = Cluster.Cluster.Get(host).SelfAddress;
        await Cluster.Cluster.Get(host).JoinAsync(seed);
        await Cluster.Cluster.Get(other).JoinAsync(seed);

        var echo = Props.Create(static () => new Echo());
        host.ActorOf(echo, Name);
        host.ActorOf(ClusterSingletonManager.Props(echo, ClusterSingletonManagerSettings.Create(host)), "manager");
        var local = await TargetsAsync(host, ZabSingleton.Start(host, Name, _ => echo));
        var remote = await TargetsAsync(other, ZabSingleton.StartProxy(other, Name));

        Console.WriteLine("| round trips per second | `WithZabSingleton` | `ClusterSingletonProxy` | ratio | direct |");
        Console.WriteLine("|---|---:|---:|---:|---:|");
        // A local message is not copied, so its size does not matter.
        await CompareAsync("local instance", host, local, bytes: 100, rounds);
        await CompareAsync("remote instance, 100 bytes", other, remote, bytes: 100, rounds);
        await CompareAsync("remote instance, 64 KB", other, remote, bytes: 64 << 10, rounds);

        async Task<IActorRef[]> TargetsAsync(ActorSystem node, IActorRef ours) =>
        [
            ours,
            node.ActorOf(ClusterSingletonProxy.Props("/user/manager", ClusterSingletonProxySettings.Create(node))),
            await node.ActorSelection($"{seed}/user/{Name}").ResolveOne(Hang.Limit),
        ];
    }

    private static async Task CompareAsync(string title, ActorSystem node, IActorRef[] targets, int bytes, int rounds)
    {
        foreach (var window in Windows)
        {
            var rates = Array.ConvertAll(targets, static _ => new List<double>());
            // Round 0 warms up, and waits until the proxies have found their instances.
            for (var round = 0; round <= rounds; round++)
            {
                foreach (var i in Enumerable.Range(round, targets.Length).Select(n => n % targets.Length))
                {
                    var (target, message) = (targets[i], new byte[bytes]);
                    var result = new TaskCompletionSource<double>(TaskCreationOptions.RunContinuationsAsynchronously);
                    node.ActorOf(Props.Create(() => new Driver(target, message, window, result)));
                    var rate = await result.Task.WaitAsync(Hang.Limit);
                    if (round > 0) rates[i].Add(rate);
                }
            }
            var medians = Array.ConvertAll(rates, static one => Samples.Median([.. one.Order()]));
            Console.WriteLine(
                $"| {title}, {(window == 1 ? "one at a time" : $"{window} in flight")} | {Table.Number(medians[0])} "
                + $"| {Table.Number(medians[1])} | {medians[0] / medians[1]:f2} | {Table.Number(medians[2])} |");
        }
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    /// <summary>Keeps a number of messages in flight for one turn, and then waits for all their echoes.</summary>
    private sealed class Driver(IActorRef target, byte[] payload, int window, TaskCompletionSource<double> result)
        : UntypedActor
    {
        private readonly Stopwatch _watch = Stopwatch.StartNew();
        private int _sent, _answered;

        protected override void PreStart()
        {
            while (_sent < window) Send();
        }

        protected override void OnReceive(object message)
        {
            _answered++;
            if (message is not byte[] echo || echo.Length != payload.Length)
                result.TrySetException(new InvalidOperationException($"{target.Path} has answered with {message}."));
            else if (_watch.Elapsed < Turn)
                Send();
            else if (_answered == _sent)
                result.TrySetResult(_answered / _watch.Elapsed.TotalSeconds);
        }

        private void Send()
        {
            _sent++;
            target.Tell(payload);
        }
    }
}
