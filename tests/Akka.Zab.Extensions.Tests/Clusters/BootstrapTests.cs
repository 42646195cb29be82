using System.Collections.Immutable;
using System.Net;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Cluster.Bootstrap.ContactPoint;
using Akka.Management.Dsl;
using Akka.Remote.Hosting;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Newtonsoft.Json;

namespace Akka.Zab.Extensions.Tests.Clusters;

/// <summary>
/// Akka.Management's cluster bootstrap: nodes that only know the ensemble form a cluster. Akka.Management's HTTP server
/// does not run with the only available version of its HTTP library, so the test serves the contact-point requests
/// itself.
/// </summary>
[Trait("Tier", "System")]
public sealed class BootstrapTests(OneServer server) : IAsyncLifetime, IClassFixture<OneServer>
{
    private readonly List<IHost> _hosts = [];
    private readonly List<HttpListener> _contactPoints = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(static host => host.StopAsync()));
        _hosts.ForEach(static host => host.Dispose());
        _contactPoints.ForEach(static listener => listener.Close());
    }

    [Fact]
    public async Task Nodes_that_find_each_other_in_the_ensemble_form_one_cluster()
    {
        var root = await server.RootAsync();
        var ports = FreePorts.Of(2);
        var systems = await Task.WhenAll(ports.Select(port => StartAsync(root, port)));
        await OneServer.UntilAsync(() => systems.All(static system =>
            Cluster.Cluster.Get(system).State.Members.Count(static member => member.Status == Cluster.MemberStatus.Up) == 2));
    }

    private async Task<ActorSystem> StartAsync(string servers, int managementPort)
    {
        var builder = OneServer.Builder();
        builder.Services.AddAkka("orders", akka => akka
            .AddHocon("akka { loglevel = ERROR, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", 0)
            .WithClustering()
            .WithZabClient(servers)
            .WithZabDiscovery(discovery =>
            {
                discovery.Service = "orders";
                discovery.Ports["management"] = managementPort;
            })
            .WithClusterBootstrap(
                bootstrap =>
                {
                    bootstrap.ContactPointDiscovery.ServiceName = "orders";
                    bootstrap.ContactPointDiscovery.PortName = "management";
                    bootstrap.ContactPointDiscovery.Protocol = "tcp";
                    bootstrap.ContactPointDiscovery.RequiredContactPointsNr = 2;
                    bootstrap.ContactPointDiscovery.StableMargin = TimeSpan.FromMilliseconds(500);
                    bootstrap.ContactPointDiscovery.Interval = TimeSpan.FromMilliseconds(200);
                    bootstrap.ContactPoint.ProbeInterval = TimeSpan.FromMilliseconds(200);
                },
                autoStart: false));
        var host = builder.Build();
        lock (_hosts) _hosts.Add(host);
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var self = new Uri($"http://127.0.0.1:{managementPort}/");
        Answer(system, self);
        var bootstrap = ClusterBootstrap.Get(system);
        bootstrap.Routes(ManagementRouteProviderSettings.Create(self, readOnly: true)); // tells it where it is asked itself
        await bootstrap.Start();
        return system;
    }

    /// <summary>Serves a node's list of cluster members.</summary>
    private void Answer(ActorSystem system, Uri self)
    {
        var listener = new HttpListener { Prefixes = { $"{self}bootstrap/" } };
        lock (_contactPoints) _contactPoints.Add(listener);
        listener.Start();
        _ = AnswerAsync();

        async Task AnswerAsync()
        {
            while (listener.IsListening)
            {
                var asked = await listener.GetContextAsync();
                var cluster = Cluster.Cluster.Get(system);
                var members = cluster.State.Members.Select(static member => new HttpBootstrapJsonProtocol.ClusterMember(
                    member.Address, member.UniqueAddress.Uid, member.Status, member.Roles));
                var answer = new HttpBootstrapJsonProtocol.SeedNodes(cluster.SelfAddress, members.ToImmutableList());
                try
                {
                    await using var text = new StreamWriter(asked.Response.OutputStream);
                    await text.WriteAsync(JsonConvert.SerializeObject(answer));
                }
                catch (Exception e) when (e is HttpListenerException or IOException)
                {
                    // The caller has timed out, and will retry.
                }
            }
        }
    }
}
