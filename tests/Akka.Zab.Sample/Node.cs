using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Client.Actors;
using Akka.Zab.Hosting;
using Akka.Zab.Sample.Demo;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Sample;

/// <summary>One process of the application.</summary>
internal static class Node
{
    /// <summary>Runs until the process is asked to stop, or the cluster removes this node.</summary>
    /// <param name="host">This node's host.</param>
    /// <param name="port">This node's Akka.Remote port.</param>
    /// <param name="servers">The servers' client ports, such as <c>zab1:2281,zab2:2281,zab3:2281</c>.</param>
    /// <param name="folder">The folder that <c>zab init</c> wrote.</param>
    /// <param name="timers">HOCON that shortens the cluster's timers.</param>
    public static async Task RunAsync(string host, int port, string servers, string folder, string timers)
    {
        Environment.CurrentDirectory = folder;
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(
        [
            $"Zab:ConnectionString={servers}", "Zab:Tls=true", "Zab:TlsAuthorities=clients/ca.pem",
            "Zab:TlsCertificate=clients/orders.pem",
        ]);
        builder.Services.AddZabClient(builder.Configuration.GetSection("Zab"));
        builder.Services.AddAkka("orders", akka =>
        {
            akka.AddHocon($"{DemoSettings.FewerThreads}\n{timers}", HoconAddMode.Prepend);
            Configure(akka, host, port);
        });
        using var application = builder.Build();
        DemoSettings.StopWhenInputEnds(application.Services.GetRequiredService<IHostApplicationLifetime>());
        await application.RunAsync();
    }

    private static void Configure(AkkaConfigurationBuilder akka, string host, int port)
    {
        akka.WithRemoting(host, port)
            .WithZabSeedNodes()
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
