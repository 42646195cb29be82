using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Actors.Tests.Clusters;

/// <summary>
/// The program <c>shards SERVERS CASE</c>: a node with 300 leased shards, which stop in an <c>outage</c> or at a
/// <c>leave</c>. Its thread pool cannot grow, so starvation is a hang instead of a delay.
/// </summary>
internal static class LeasedShards
{
    public static async Task RunAsync(string servers, bool leaves)
    {
        ServerNetwork.ExitWhenInputEnds();
        var builder = OneServer.Builder();
        builder.Services.AddAkka("orders", akka =>
        {
            akka.AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
                .WithRemoting("127.0.0.1", 0).WithClustering()
                .WithZabClient(servers, TimeSpan.FromSeconds(leaves ? 600 : 20));

            akka.WithShardRegion<Account>(
                "accounts", id => Props.Create(() => new Account(id)),
                HashCodeMessageExtractor.Create(maxNumberOfShards: 300, message => (message as Order)?.Account),
                new ShardOptions { LeaseImplementation = new ZabLeaseOption() });
        });
        using var host = builder.Build();
        await host.StartAsync();
        var cluster = Cluster.Cluster.Get(host.Services.GetRequiredService<ActorSystem>());
        await cluster.JoinAsync(cluster.SelfAddress);
        var region = host.Services.GetRequiredService<IRequiredActor<Account>>().ActorRef;
        var shards = await Task.WhenAll(
            Enumerable.Range(0, 1500).Select(i => region.Ask<IActorRef>(new Order($"{i}"))));
        var stopped = Task.WhenAll(shards.Distinct().Select(static shard => shard.WatchAsync()));

        ThreadPool.GetMinThreads(out var threads, out _);
        Assert.True(ThreadPool.SetMaxThreads(threads, threads));
        Console.WriteLine("running");
        if (leaves) await cluster.LeaveAsync();
        await stopped;
        Console.WriteLine("stopped");
        await Task.Delay(Timeout.Infinite);
    }

    private sealed record Order(string Account);

    private sealed class Account : ReceiveActor
    {
        public Account(string id) => Receive<Order>(order => order.Account == id, _ => Sender.Tell(Context.Parent));
    }
}
