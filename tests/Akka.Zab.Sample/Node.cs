using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Client.Actors;
using Akka.Zab.Hosting;
using Akka.Zab.Sample.Demo;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Sample;

/// <summary>One process of the application.</summary>
internal static class Node
{
    private const string Tls = """
        akka.remote.dot-netty.tcp {
          transport-class = "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"
          enable-ssl = true
          ssl { certificate.path = "clients/orders.pem", authorities = "clients/ca.pem" }
        }
        """;

    /// <summary>Runs until the process is asked to stop, or the cluster removes this node.</summary>
    /// <param name="address">This node's host.</param>
    /// <param name="port">This node's Akka.Remote port.</param>
    /// <param name="servers">The servers' Akka.Remote ports, such as <c>zab1:4051,zab2:4051,zab3:4051</c>.</param>
    /// <param name="folder">The folder that <c>zab init</c> wrote.</param>
    /// <param name="timers">HOCON that shortens the cluster's timers.</param>
    public static async Task RunAsync(string address, int port, string servers, string folder, string timers)
    {
        Environment.CurrentDirectory = folder;
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("orders", akka =>
        {
            akka.AddHocon($"{Tls}\n{DemoSettings.FewerThreads}\n{timers}", HoconAddMode.Prepend);
            Configure(akka, address, port, servers);
        });
        using var host = builder.Build();
        DemoSettings.StopWhenInputEnds(host.Services.GetRequiredService<IHostApplicationLifetime>());
        await host.RunAsync();
    }

    private static void Configure(AkkaConfigurationBuilder akka, string host, int port, string servers)
    {
        akka.WithRemoting(host, port)    // "127.0.0.1", 0
            .WithZabSeedNodes(servers)   // "127.0.0.1:4051,127.0.0.1:4052,127.0.0.1:4053"
            .WithZabSingleton<Billing>("billing", term => Props.Create(() => new Billing(term.FencingToken)));

        akka.WithShardRegion<Account>(
            "accounts",
            (_, actors) => id => Props.Create(() => new Account(id, actors.Get<Billing>())),
            HashCodeMessageExtractor.Create(maxNumberOfShards: 10, message => (message as Order)?.Account),
            new ShardOptions { StateStoreMode = StateStoreMode.DData });

        akka.WithZabClientActor().WithActors((system, actors) =>
        {
            system.ActorOf(Props.Create(() => new Shop(actors.Get<ZabClientActor>(), actors.Get<Account>())), "shop");
            system.ActorOf(Props.Create<MembersReport>(), "members");
        });
    }
}
