using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Hosting;
using Akka.Zab.Sample.Demo;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.FailoverApp;

/// <summary>One process of the application: singletons, shards, and a steady stream of requests to them.</summary>
/// <param name="number">The number of this process.</param>
/// <param name="host">Its address.</param>
/// <param name="seeds">The servers as <c>HOST:PORT</c>, separated by commas; or the nodes, without servers.</param>
/// <param name="certificates">The folder of <c>zab init</c>'s client certificates; empty for Akka.NET alone.</param>
/// <param name="shared">The folder of the journal and of the driver's orders; empty for an idle application.</param>
internal sealed class FailoverNode(int number, string host, string seeds, string certificates, string shared)
{
    public const int Port = 4100;

    private bool HasServers => certificates.Length > 0;

    private bool IsLoaded => shared.Length > 0;

    /// <summary>Runs until the process is asked to stop, or the cluster removes this node.</summary>
    /// <param name="port">The port of Akka.Remote.</param>
    /// <param name="settings">HOCON that overrides the defaults.</param>
    /// <param name="isEarly">True to call <c>WithZabDowning</c>, if there are servers.</param>
    /// <param name="isRestart">True if a node has run on this host before.</param>
    public async Task RunAsync(int port, string settings, bool isEarly, bool isRestart)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka(ApplicationSite.SystemName, akka =>
        {
            akka.AddHocon($"{DemoSettings.FewerThreads}\n{settings}", HoconAddMode.Prepend).WithRemoting(host, port);
            if (HasServers) UseServers(akka);
            else akka.WithClustering(new ClusterOptions { SeedNodes = [.. seeds.Split(',').Select(AddressOf)] });
            if (HasServers && isEarly) akka.WithZabDowning();
            AddActors(akka, number, isLeased: HasServers, isPersistent: IsLoaded);
            akka.WithActors(
                (system, actors) => system.ActorOf(Props.Create(() => new Requester(number, actors, isRestart))));
            if (IsLoaded) AddLoad(akka, number, shared);
        });
        await builder.Build().RunAsync();
    }

    private static string AddressOf(string node) => $"akka.tcp://{ApplicationSite.SystemName}@{node}";

    private static void AddActors(AkkaConfigurationBuilder akka, int node, bool isLeased, bool isPersistent)
    {
        Func<IActorContext, long> token = isLeased ? ZabLease.FencingTokenOf : static _ => 0;
        akka.WithSingleton<Requester.Singleton>(ActorKeys.Singleton, Worker.PropsOf(node, ActorKeys.Singleton, token));
        // Sharding's default store needs a shared database, so the application uses distributed data.
        akka.WithShardRegion<Requester.Region>(
            "entities",
            key => isPersistent ? Props.Create(() => new Ledger(node, key)) : Worker.PropsOf(node, key, token),
            HashCodeMessageExtractor.Create(maxNumberOfShards: 100, request => (request as string)?.Split(' ')[0]),
            new ShardOptions { StateStoreMode = StateStoreMode.DData });
    }

    private static void AddLoad(AkkaConfigurationBuilder akka, int node, string folder) => akka
        .AddHocon(Ledger.StoresIn(folder), HoconAddMode.Prepend)
        .WithActors((system, actors) => system.ActorOf(Props.Create(() => new Troublemaker(node, folder, actors))));

    private void UseServers(AkkaConfigurationBuilder akka) => akka
        .AddHocon(
            $$"""
            akka.remote.dot-netty.tcp {
              transport-class = "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"
              enable-ssl = true
              ssl.certificate.path = "{{certificates}}/{{ApplicationSite.SystemName}}.pem"
              ssl.authorities = "{{certificates}}/ca.pem"
            }
            """,
            HoconAddMode.Prepend)
        .WithZabSeedNodes(seeds)
        .WithZabSingleton<Requester.Fenced>(
            ActorKeys.Fenced, term => Worker.PropsOf(number, ActorKeys.Fenced, _ => term.FencingToken));
}
