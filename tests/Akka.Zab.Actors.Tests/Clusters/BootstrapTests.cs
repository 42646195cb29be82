using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Management;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Dsl;
using Akka.Remote.Hosting;
using Akka.Zab.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Newtonsoft.Json;
using static Akka.Management.Cluster.Bootstrap.ContactPoint.HttpBootstrapJsonProtocol;

namespace Akka.Zab.Actors.Tests.Clusters;

/// <summary>Akka.Management's features that take a discovery method.</summary>
public sealed class BootstrapTests(OneServer server) : IAsyncLifetime, IClassFixture<OneServer>
{
    private readonly List<WebApplication> _apps = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_apps.Select(static async app =>
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }));

    [Fact]
    [Trait("Tier", "System")]
    public async Task Nodes_with_a_host_name_find_each_other_in_the_ensemble_and_form_one_cluster()
    {
        var root = await server.RootAsync();

        foreach (var ports in FreePorts.Of(4).Chunk(2))
            _apps.Add(await StartAsync(root, "localhost", ports[0], ports[1]));

        var clusters = _apps.ConvertAll(app => Cluster.Cluster.Get(app.Services.GetRequiredService<ActorSystem>()));
        await OneServer.UntilAsync(() => clusters.TrueForAll(static cluster =>
            cluster.State.Members.Count(static member => member.Status == MemberStatus.Up) == 2));
    }

    [Fact]
    public async Task A_cluster_client_takes_the_options_and_keeps_the_registration_of_its_node()
    {
        var root = await server.RootAsync();
        var builder = OneServer.Builder();
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", 0)
            .WithZabClient(root)
            .WithZabDiscovery(discovery => (discovery.Path, discovery.Service) = ("/listed", "shop"))
            .WithClusterClientDiscovery<BootstrapTests>("orders", new ZabDiscoveryOptions()));
        using var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var method = Discovery.Discovery.Get(system).LoadServiceDiscovery(new ZabDiscoveryOptions().ConfigPath);

        await OneServer.UntilAsync(async () => (await method.Lookup("shop", Hang.Limit)).Addresses.Count == 1);

        Assert.Equal("/listed", system.Settings.Config.GetString("akka.discovery.zab.path"));
        await host.StopAsync();
    }

    /// <summary>
    /// The node that src/docs/develop/akka.md links to. Akka.Management's server needs Ceen.Httpd 0.9.9.
    /// </summary>
    private static async Task<WebApplication> StartAsync(
        string connectionString, string hostname, int port, int httpPort)
    {
        string[] args = [$"--urls=http://{hostname}:{httpPort}", "--Logging:LogLevel:Default=None"];
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddAkka("orders", akka => akka
            .WithRemoting(hostname, port)
            .WithClustering()
            .WithZabClient(connectionString)
            .WithZabDiscovery(discovery => (discovery.Service, discovery.Ports["http"]) = ("orders", httpPort))
            .WithAkkaManagement(hostname, httpPort) // Kestrel's port
            .WithClusterBootstrap("orders", portName: "http", requiredContactPoints: 2, autoStart: false));
        var app = builder.Build();
        app.MapGet("/bootstrap/seed-nodes", (ActorSystem system) =>
        {
            var cluster = Akka.Cluster.Cluster.Get(system);
            var seeds = cluster.State.Members.Except(cluster.State.Unreachable)
                .Where(node => node.Status is MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up)
                .Select(node => new ClusterMember(node.Address, node.UniqueAddress.Uid, node.Status, node.Roles));
            return JsonConvert.SerializeObject(new SeedNodes(cluster.SelfAddress, [.. seeds]));
        });
        await app.StartAsync();
        var actors = app.Services.GetRequiredService<ActorSystem>();
        AkkaManagement.Get(actors).Routes(); // tells the bootstrap its own address
        await ClusterBootstrap.Get(actors).Start();
        return app;
    }
}
