using Akka.Actor;
using Akka.Hosting;
using Akka.Pattern;
using Akka.Persistence;
using Akka.Remote.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Hosting;
using Akka.Zab.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Zab.Actors.Tests.Singletons;

/// <summary><c>WithZabSingleton</c> and <c>WithZabSingletonProxy</c> in hosts.</summary>
[Trait("Tier", "System")]
public sealed class SingletonHostingTests(OneServer server) : IClassFixture<OneServer>, IAsyncLifetime
{
    private readonly Counter.Journal _journal = new();
    private readonly List<IHost> _hosts = [];
    private readonly LogOfAll _log = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts) await host.StopAsync();
        _hosts.ForEach(static host => host.Dispose());
        _log.Dispose();
    }

    [Fact]
    public async Task The_manuals_sample_answers_with_its_fencing_token()
    {
        var servers = await server.RootAsync();
        await using var zab = await ZabClient.ConnectAsync(servers);
        var host = await StartAsync(akka =>
        {
            akka.WithZabClient(servers);
            akka.WithZabSingleton<Billing>("billing", term => Props.Create(() => new Billing(term.FencingToken)));
        });

        var token = await Counter.TokenAsync(host.Services.GetRequiredService<IRequiredActor<Billing>>().ActorRef);

        var leader = await new ZabElection(zab, "/singletons/orders/billing", "").GetLeaderAsync();
        Assert.Equal(leader?.FencingToken, token);
    }

    [Fact]
    public async Task The_container_creates_it_and_a_test_ensemble_replaces_the_seed_nodes()
    {
        var first = await StartAsync(Configure, server.Ensemble);
        var token = await TokenAsync(first);
        var second = await StartAsync(Configure, server.Ensemble);
        Assert.Equal(token, await TokenAsync(second));
        Assert.Equal(HealthStatus.Healthy, (await HealthAsync(second)).Status);

        await first.StopAsync();

        Assert.True(await TokenAsync(second) > token);
        Assert.Equal(["start", "stop", "start"], _journal.Lifecycle);

        static void Configure(AkkaConfigurationBuilder akka) => akka
            .AddHocon(FixtureSettings.ClusterNode, HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", 0)
            .WithZabSeedNodes("127.0.0.1:1")
            .WithZabSingleton<Counter>("billing", (term, resolver) => resolver.Props<Counter>(term));
    }

    [Fact]
    public async Task A_node_that_is_cut_off_stops_its_instance_before_the_successor_starts()
    {
        await using var ensemble = await InMemoryEnsemble.StartAsync(3);
        var first = await StartAsync(Configure, ensemble);
        var token = await TokenAsync(first);
        var second = await StartAsync(Configure, ensemble);
        await TokenAsync(second);

        ensemble.Partition(first.Services);

        await OneServer.UntilAsync(() => _journal.Lifecycle.Count >= 3);
        Assert.True(await TokenAsync(second) > token);
        Assert.Equal(["start", "stop", "start"], _journal.Lifecycle.Take(3));
        ensemble.Heal();
        Assert.True(await TokenAsync(first) > token);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());

        void Configure(AkkaConfigurationBuilder akka) => akka
            .WithRemoting("127.0.0.1", 0).WithZabClient("127.0.0.1:1")
            .WithZabSingleton<Counter>("billing", _journal.PropsOf);
    }

    [Fact]
    public async Task It_works_with_TLS_to_the_servers_and_between_the_nodes()
    {
        using var authority = new Authority();
        using var ofServer = authority.Sign("CN=server");
        using var ofNode = authority.Sign("CN=app");
        var (port, trusted) = (FreePorts.One(), $"authorities = \"{authority.PemFile().Escaped()}\"");
        var file = authority.File(ofNode, "app.p12");
        await using var ensemble = await InMemoryEnsemble.StartAsync(settings: $$"""
            akka.remote.dot-netty.tcp.ssl.certificate { {{Authority.Settings(authority.File(ofServer))}} }
            akka.zab.client-port.tls { enabled = on, host = "127.0.0.1", port = {{port}}, {{trusted}} }
            """);

        var leader = await StartAsync(akka => Secure(akka).WithZabSingleton<Counter>("billing", _journal.PropsOf));
        var caller = await StartAsync(akka => Secure(akka).WithZabSingletonProxy<Counter>("billing"));

        Assert.Equal(await TokenAsync(leader), await TokenAsync(caller));
        var system = (ExtendedActorSystem)caller.Services.GetRequiredService<ActorSystem>();
        Assert.Equal("akka.ssl.tcp", system.Provider.DefaultAddress.Protocol);
        await Task.WhenAll(leader.StopAsync(), caller.StopAsync());

        AkkaConfigurationBuilder Secure(AkkaConfigurationBuilder akka) => akka
            .WithRemoting("127.0.0.1", 0).WithZabClient($"127.0.0.1:{port}").AddHocon(
                $$"""
                akka.zab.client.tls { enabled = on, {{trusted}}, certificate = "{{file.Escaped()}}" }
                akka.zab.client.tls.certificate-password = "{{Authority.Password}}"
                akka.remote.dot-netty.tcp {
                  transport-class = "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"
                  enable-ssl = true
                  ssl { {{trusted}}, certificate { {{Authority.Settings(file)}} } }
                }
                """,
                HoconAddMode.Prepend);
    }

    [Fact]
    public async Task It_works_on_an_embedded_member()
    {
        using var folder = new TestFolder();
        var host = await StartAsync(akka => akka
            .AddHocon(FixtureSettings.Member, HoconAddMode.Prepend)
            .WithZabMember(member => member.DataFolder = folder.FullName)
            .WithZabSingleton<Counter>("billing", _journal.PropsOf));

        await TokenAsync(host);
        await host.StopAsync();

        Assert.Equal(["start", "stop"], _journal.Lifecycle);
    }

    [Theory]
    [InlineData("/singletons", Permissions.Create, "Could not join the election /singletons/orders/billing")]
    [InlineData("/singletons/orders/billing", Permissions.Read, "Could not read the election /singletons/orders")]
    public async Task A_missing_permission_is_logged_and_unhealthy_until_it_is_granted(
        string path, Permissions missing, string logged)
    {
        var servers = await server.RootAsync();
        await using var zab = await ZabClient.ConnectAsync(servers);
        foreach (var znode in new[] { "/singletons", "/singletons/orders", "/singletons/orders/billing" })
            if (path.StartsWith(znode, StringComparison.Ordinal)) await zab.CreateAsync(znode, []);
        await zab.SetAclAsync(path, [new(Permissions.All & ~missing, "world", "anyone")]);

        var host = await StartAsync(
            akka => akka.WithZabClient(servers).WithZabSingleton<Counter>("billing", _journal.PropsOf));

        await OneServer.UntilAsync(async () => (await HealthAsync(host)).Status == HealthStatus.Unhealthy);
        Assert.Contains("/singletons", (await HealthAsync(host)).Description);
        await OneServer.UntilAsync(() => _log.Lines.Any(line => line.Contains(logged, StringComparison.Ordinal)));
        await zab.SetAclAsync(path, Acl.Open);
        await TokenAsync(host);
        await OneServer.UntilAsync(async () => (await HealthAsync(host)).Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_proxy_without_any_candidate_is_only_degraded()
    {
        var servers = await server.RootAsync();

        var host = await StartAsync(
            akka => akka.WithRemoting("127.0.0.1", 0).WithZabClient(servers).WithZabSingletonProxy<Counter>("billing"));

        Assert.Equal(HealthStatus.Degraded, (await HealthAsync(host)).Status);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_persistent_instance_is_unhealthy_until_it_has_recovered(bool isSupervised)
    {
        var (servers, replayed) = (await server.RootAsync(), new TaskCompletionSource());
        var hasPermit = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var props = Ledger.Of(static () => { });
        if (isSupervised) props = BackoffSupervisor.Props(props, "ledger", Hang.Limit, Hang.Limit, 0);

        // Another actor keeps the only permit to recover.
        var host = await StartAsync(akka => akka.WithZabClient(servers)
            .AddHocon(Ledger.OneRecovery, HoconAddMode.Prepend)
            .WithActors(async (system, _) =>
            {
                system.ActorOf(Ledger.Of(KeepPermit));
                await hasPermit.Task;
            })
            .WithZabSingleton<Counter>("billing", _ => props));

        await OneServer.UntilAsync(async () => (await HealthAsync(host)).Status == HealthStatus.Unhealthy);
        Assert.Contains("has not recovered", (await HealthAsync(host)).Description);
        replayed.SetResult();
        await OneServer.UntilAsync(async () => (await HealthAsync(host)).Status == HealthStatus.Healthy);

        void KeepPermit()
        {
            hasPermit.SetResult();
            replayed.Task.Wait(Hang.Limit);
        }
    }

    [Fact]
    public async Task An_instance_that_stops_at_once_in_every_term_is_unhealthy()
    {
        var servers = await server.RootAsync();

        var host = await StartAsync(akka => akka.WithZabClient(servers).WithZabSingleton<Counter>(
            "billing", _ => Worker.Of(static context => context.Stop(context.Self))));

        await OneServer.UntilAsync(async () => (await HealthAsync(host)).Status == HealthStatus.Unhealthy);
        Assert.Contains("zab begin", (await HealthAsync(host)).Description);
    }

    [Theory, InlineData("billing", "already has a singleton"), InlineData("a/b", "not one component")]
    public async Task A_repeated_or_invalid_name_fails_the_start(string name, string reason)
    {
        var servers = await server.RootAsync();

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(akka => akka.WithZabClient(servers)
            .WithZabSingleton<Counter>("billing", _journal.PropsOf)
            .WithZabSingleton<Counter.Journal>(name, _journal.PropsOf)));

        Assert.Contains(reason, $"{failure}");
    }

    private static Task<long> TokenAsync(IHost host) =>
        Counter.TokenAsync(host.Services.GetRequiredService<IRequiredActor<Counter>>().ActorRef);

    private static async Task<HealthReportEntry> HealthAsync(IHost host) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync())
        .Entries["zab-singleton-billing"];

    private async Task<IHost> StartAsync(Action<AkkaConfigurationBuilder> configure, TestEnsemble? ensemble = null)
    {
        var builder = OneServer.Builder();
        builder.Logging.AddProvider(_log);
        builder.Services.AddSingleton(_journal).AddHealthChecks();
        builder.Services.AddAkka(
            "orders", akka => configure(akka.ConfigureLoggers(static log => log.ClearLoggers().AddLoggerFactory())));
        if (ensemble is not null) builder.Services.UseTestEnsemble(ensemble);
        var host = builder.Build();
        await host.StartAsync();
        _hosts.Add(host);
        return host;
    }

    private sealed class Ledger(Action recovered) : UntypedPersistentActor
    {
        public const string OneRecovery = """
            akka.persistence.max-concurrent-recoveries = 1
            akka.persistence.snapshot-store.plugin = akka.persistence.no-snapshot-store
            """;

        public override string PersistenceId => Self.Path.Name;

        public static Props Of(Action recovered) =>
            Props.Create(() => new Ledger(recovered)).WithDispatcher("akka.io.pinned-dispatcher");

        protected override void OnCommand(object message) => Unhandled(message);

        protected override void OnRecover(object message) => recovered();
    }

    private sealed class Billing(long fencingToken) : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(fencingToken);
    }
}
