using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Actors.Tests.Clusters;

/// <summary>
/// The program <c>node SERVERS PORT SEED SESSION_TIMEOUT</c>: a node of an Akka cluster that has a singleton and three
/// shards, all with leases of the ensemble. It ends when its cluster has removed it, or its input ends.
/// </summary>
internal static class Node
{
    /// <summary>Printed when the node has joined the cluster.</summary>
    public const string Up = "up";

    public const string Singleton = "only";
    private const string Shards = "orders";

    /// <summary>The singleton and the shards, each of which must have one holder.</summary>
    public static readonly IReadOnlyList<string> All = [Singleton, "0", "1", "2"];

    private static readonly ZabLeaseOption _lease = new();

    public static async Task RunAsync(string servers, int port, string seed, TimeSpan sessionTimeout)
    {
        var builder = OneServer.Builder();
        builder.Services.AddAkka("orders", akka => akka
            .AddHocon(
                """
                akka {
                  loglevel = WARNING
                  log-dead-letters = off
                  cluster {
                    failure-detector { heartbeat-interval = 300ms, acceptable-heartbeat-pause = 2s }
                    split-brain-resolver { stable-after = 1s, lease-majority.acquire-lease-delay-for-minority = 500ms }
                    sharding { retry-interval = 200ms, coordinator-failure-backoff = 500ms }
                  }
                }
                """,
                HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", port)
            .WithZabClient(servers, sessionTimeout)
            .WithClustering(new ClusterOptions
            {
                SeedNodes = [seed],
                SplitBrainResolver = new LeaseMajorityOption { LeaseImplementation = _lease },
            })
            .WithSingleton<Holder>(
                Singleton, Holder.Props(Singleton, $"orders-singleton-akka://orders/user/{Singleton}"),
                new ClusterSingletonOptions { LeaseImplementation = _lease, LeaseRetryInterval = TimeSpan.FromMilliseconds(300) },
                createProxyToo: false)
            .WithShardRegion<OneInEachShard>(
                Shards, static shard => Holder.Props(shard, $"orders-shard-{Shards}-{shard}"), new OneInEachShard(),
                new ShardOptions { LeaseImplementation = _lease, LeaseRetryInterval = TimeSpan.FromMilliseconds(300) }));
        using var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        Cluster.Cluster.Get(system).RegisterOnMemberUp(static () => Holder.Say(Up, 0));
        var input = Task.Run(Console.In.ReadLine); // the asynchronous one of a console waits, too
        var ended = Task.WhenAny(system.WhenTerminated, input);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (!ended.IsCompleted && await timer.WaitForNextTickAsync())
            foreach (var shard in All.Skip(1)) host.Services.GetRequiredService<IRequiredActor<OneInEachShard>>().ActorRef.Tell(shard);
        await host.StopAsync();
    }

    /// <summary>Routes a shard's name, sent as a message, to the only entity in that shard.</summary>
    private sealed class OneInEachShard : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string ShardId(string entityId, object? messageHint = null) => entityId;

        public string? ShardId(object message) => message as string;
    }
}
