using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions.Tests;

/// <summary>An application under test touches neither its seed nodes, its other members nor its data.</summary>
[Trait("Tier", "System")]
public sealed class IsolatedApplicationTests : IAsyncLifetime
{
    private readonly TcpListener _real = new(IPAddress.Loopback, 0);
    private readonly string _folder = Path.Combine(Path.GetTempPath(), $"zab-{Guid.NewGuid()}").Replace('\\', '/');
    private TestEnsemble _ensemble = null!;

    private string Real => $"akka.tcp://orders@{_real.LocalEndpoint}";

    public async Task InitializeAsync()
    {
        _real.Start();
        _ensemble = await InMemoryEnsemble.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _ensemble.DisposeAsync();
        using (_real) Assert.False(_real.Pending());
        Assert.False(Directory.Exists(_folder));
    }

    [Fact]
    public async Task Seed_node_applications_form_their_own_cluster()
    {
        using var first = await StartAsync(redirectsFirst: true, Add);
        using var second = await StartAsync(redirectsFirst: false, Add);

        Assert.Equal(2, Cluster.Cluster.Get(SystemOf(second)).State.Members.Count);
        await second.StopAsync();
        await first.StopAsync();

        using var later = await StartAsync(redirectsFirst: false, Add);
        await later.StopAsync();

        void Add(IServiceCollection services) =>
            services.AddAkka("orders", akka => WaitsForCluster(akka).WithZabSeedNodes(Real));
    }

    [Fact]
    public async Task A_node_with_early_downing_keeps_its_znodes_in_the_test_ensemble()
    {
        using var host = await StartAsync(redirectsFirst: false, services =>
            services.AddAkka("orders", akka => WaitsForCluster(akka).WithZabSeedNodes(Real).WithZabDowning()));
        var zab = await _ensemble.ConnectAsync();

        // They are its own znode, its permit, and the marker of its session.
        await OneServer.UntilAsync(async () => (await zab.ExistsAsync("/leases"))?.ChildCount == 3);
        await host.StopAsync();

        await OneServer.UntilAsync(async () => (await zab.ExistsAsync("/leases"))?.ChildCount == 0);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task An_embedded_member_runs_alone_on_temporary_data(bool redirectsFirst, bool usesAkkaHosting)
    {
        var hocon = $$"""
            akka.zab {
              server-id = 2
              members = [{ id = 1, address = "{{Real}}" }, { id = 2, address = "127.0.0.1:{{FreePorts.One()}}" }]
              data-dir = "{{_folder}}/data"
              backup.folder = "{{_folder}}/backups"
              journal { provider-name = PostgreSQL, connection-string = "Host={{_real.LocalEndpoint}}" }
            }
            akka.cluster.seed-nodes = ["{{Real}}"]
            """;
        using var host = await StartAsync(redirectsFirst, services => _ = usesAkkaHosting
            ? services.AddAkka(
                "orders", akka => WaitsForCluster(akka).WithZabMember().AddHocon(hocon, HoconAddMode.Prepend))
            : services.AddZabMember(hocon));

        await Zab.Get(SystemOf(host)).WhenServingAsync().WaitAsync(Hang.Limit);
        await using (var client = await ZabClient.ConnectAsync(SystemOf(host))) await client.CreateAsync("/a", []);

        Assert.NotNull(await (await _ensemble.ConnectAsync()).ExistsAsync("/a"));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("akka.actor.serialize-messages")]
    [InlineData("akka.actor.serialize-creators")]
    public async Task A_test_may_switch_on_what_a_member_refuses(string key)
    {
        using var host = await StartAsync(redirectsFirst: false, services => services
            .AddAkka("orders", akka => akka.AddHocon($"{key} = on", HoconAddMode.Prepend).WithZabMember())
            .AddZabClient());

        var zab = await host.Services.GetRequiredService<IZabClientProvider>().GetAsync();

        Assert.Equal("/a", (await zab.CreateAsync("/a", [])).Path);
        await host.StopAsync();
    }

    [Fact]
    public async Task Seed_nodes_that_are_not_servers_are_kept()
    {
        using var host = await StartAsync(redirectsFirst: false, services => services.AddAkka(
            "orders", akka => akka.AddHocon($"akka.cluster.seed-nodes = [\"{Real}\"]", HoconAddMode.Prepend)));

        Assert.Equal([Real], SystemOf(host).Settings.Config.GetStringList("akka.cluster.seed-nodes"));
        await host.StopAsync();
    }

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static AkkaConfigurationBuilder WaitsForCluster(AkkaConfigurationBuilder akka) => akka
        .WithRemoting("127.0.0.1", 0)
        .WithClustering()
        .AddHocon("akka.cluster { gossip-interval = 100ms, leader-actions-interval = 100ms }", HoconAddMode.Prepend)
        .WithActors(static (system, _) => OneServer.UntilAsync(
            () => Task.FromResult(Cluster.Cluster.Get(system).SelfMember.Status == Cluster.MemberStatus.Up)));

    private async Task<IHost> StartAsync(bool redirectsFirst, Action<IServiceCollection> add)
    {
        var builder = OneServer.Builder();
        if (redirectsFirst) builder.Services.UseTestEnsemble(_ensemble);
        add(builder.Services);
        if (!redirectsFirst) builder.Services.UseTestEnsemble(_ensemble);
        var host = builder.Build();
        // A test may ask for the actor system before the host starts.
        SystemOf(host);
        await host.StartAsync();
        return host;
    }
}
