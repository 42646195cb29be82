using System.Net;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Extensions;
using Akka.Zab.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary><c>WithZabSeedNodes()</c> takes everything from the host's client.</summary>
[Trait("Tier", "System")]
public sealed class NodeConnectionTests : IDisposable
{
    private const string Tcp = "akka.remote.dot-netty.tcp";

    private readonly int _akkaPort = FreePorts.One(), _clientPort = FreePorts.One();
    private readonly Authority _ca = new();

    private string Servers => $"127.0.0.1:{_clientPort}";

    public void Dispose() => _ca.Dispose();

    [Fact]
    public async Task Only_the_long_lease_and_the_permit_have_their_own_sessions_and_the_chroot_applies_to_all()
    {
        await using var server = await StartServerAsync();
        await server.JoinedAsync();
        await using var root = await ZabClient.ConnectAsync(Servers);
        await root.CreateAsync("/app", []);
        await using var node = await StartNodeAsync(
            options => options.ConnectionString = $"{Servers}/app",
            akka => akka.WithZabClientActor()
                .WithZabDiscovery(discovery => discovery.Service = "orders")
                .WithZabSingleton<Echo>("fenced", _ => Props.Create<Echo>())
                .WithSingleton<NodeConnectionTests>("leased", Props.Create<Echo>()));
        var actors = ActorRegistry.For(node.System);

        await actors.Get<Echo>().Ask<string>("a", Hang.Limit);
        await actors.Get<NodeConnectionTests>().Ask<string>("b", Hang.Limit);
        await actors.Get<ZabClientActor>().Ask<CreatedReply>(
            new Create("/of-actor", [], Acl.Open, CreateMode.Ephemeral), Hang.Limit);

        var host = await node.Services.GetRequiredService<IZabClientProvider>().GetAsync();
        string[] shared = ["/of-actor", "/singletons/orders/fenced/", "/services/orders/", "/leases/node@"];
        await Poll.ForAsync(
            async () => await host.GetEphemeralsAsync(),
            paths => shared.All(start => paths.Any(path => path.StartsWith(start, StringComparison.Ordinal))),
            Hang.Limit);
        var lease = (await root.GetChildrenAsync("/app/leases")).Names.Single(name => name.Contains("leased"));
        var permit = $"/app{EvictionSite.PathOf(node, "permit")}";
        await Poll.UntilAsync(async () => await root.ExistsAsync(permit) is not null, Hang.Limit);
        var own = SystemClients.Of(node.System).Where(client => client != host).ToList();
        Stat?[] znodes = [await root.ExistsAsync($"/app/leases/{lease}"), await root.ExistsAsync(permit)];
        Assert.Equal(
            znodes.Select(static stat => stat!.Value.EphemeralOwner).Order(), own.Select(one => one.SessionId).Order());
        Assert.Equal(["app", "zookeeper"], (await root.GetChildrenAsync("/")).Names.Order());
        Assert.NotNull(SocketTransport.Of(node.System));

        await CoordinatedShutdown.Get(node.System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        Assert.All(own, static client => Assert.Equal(ConnectionState.Closed, client.State));
        Assert.NotNull(await host.ExistsAsync("/"));
    }

    [Fact]
    public async Task A_node_starts_without_its_servers_says_so_and_joins_later()
    {
        await using var node = await StartNodeAsync(options => options.ConnectTimeout = TimeSpan.FromSeconds(2));
        await node.LogsAsync("It has no session in which to ask");

        await using var server = await StartServerAsync();

        await node.HasNodesAsync(2);
    }

    [Fact]
    public async Task An_actor_system_that_outlives_its_container_still_finds_its_clients()
    {
        var node = await StartNodeAsync();

        await node.DisposeAsync();

        Assert.Empty(SystemClients.Of(node.System));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Servers_that_the_actor_system_names_replace_the_hosts(bool isOverAkka)
    {
        await using var server = await StartServerAsync();
        await server.JoinedAsync();

        await using var node = await StartNodeAsync(
            options => options.ConnectionString = $"127.0.0.1:{FreePorts.One()}",
            akka => akka.WithZabClient(isOverAkka ? $"{server.Address}" : Servers));

        await node.HasNodesAsync(2);
    }

    [Theory]
    [InlineData("", "ssl.tcp")]
    [InlineData($"{Tcp}.enable-ssl = off", "tcp")]
    public async Task Remoting_has_the_clients_TLS_unless_the_application_decides(string settings, string scheme)
    {
        await using var node = await StartNodeAsync(UseTls, akka => akka.AddHocon(settings, HoconAddMode.Append));

        Assert.Equal($"akka.{scheme}", node.Node.SelfAddress.Protocol);
    }

    [Fact]
    public async Task A_start_fails_if_remoting_cannot_have_the_clients_TLS()
    {
        const string DotNetty = $"{Tcp}.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote\"";
        const string Error = "Akka.Remote would listen in plain text";

        await FailsAsync(Error, () => StartNodeAsync(UseTls, akka => akka.AddHocon(DotNetty, HoconAddMode.Prepend)));
        await FailsAsync(Error, () => StartNodeAsync(options => options.Tls = true));
        await FailsAsync(Error, () => StartNodeAsync(options =>
        {
            UseTls(options);
            options.TlsAuthorities = "";
        }));
    }

    [Theory]
    [InlineData("akka.zab.client.chroot = /app", "akka.zab.client.chroot would have no effect")]
    [InlineData("akka.zab.client.sasl { user = a, password = b }", "sasl.user and akka.zab.client.sasl.password")]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://orders@old:1\"]", "would replace the seed nodes")]
    public Task A_start_fails_if_a_setting_would_be_ignored(string settings, string error) => FailsAsync(
        error,
        () => HostedApplication.StartAsync(
            akka => akka.AddHocon(settings, HoconAddMode.Prepend).WithZabSeedNodes(),
            services: services => services.AddZabClient(Servers)));

    [Fact]
    public Task A_start_fails_without_a_client() =>
        FailsAsync("Call AddZabClient", () => HostedApplication.StartAsync(akka => akka.WithZabSeedNodes()));

    [Theory]
    [InlineData("akka.cluster.seed-nodes = []", "The servers are no seed nodes")]
    [InlineData("akka.zab.system-name = shop", "is called \"shop\". Set akka.zab.system-name = orders")]
    public async Task The_ensembles_answer_names_the_cause(string settings, string cause)
    {
        await using var node = await StartNodeAsync();

        await using var server = await StartServerAsync(settings);

        await node.LogsAsync(cause);
    }

    [Fact]
    public async Task A_node_that_cannot_connect_names_the_one_cause()
    {
        using var foreign = new Authority("CN=Foreign");
        var securePort = FreePorts.One();
        await using var plain = await StartServerAsync();
        await using var secure = await InProcessServer.StartAsync(1, [securePort], $$"""
            akka.zab.system-name = orders
            akka.zab.members = [{ id = 1, address = "akka.ssl.tcp://orders@127.0.0.1:{{securePort}}" }]
            {{TlsOf(_ca, _ca, "server")}}
            """);

        await Task.WhenAll(
            NamesAsync("uses TLS for Akka.Remote, and this node does not", securePort, ""),
            NamesAsync("It uses TLS for Akka.Remote, and the server", _akkaPort, TlsOf(_ca, _ca, "a")),
            NamesAsync("It refuses the certificate of", securePort, TlsOf(_ca, foreign, "b")),
            NamesAsync("refuses its certificate", securePort, TlsOf(foreign, _ca, "c")),
            NamesAsync("No server's Akka.Remote port accepts a connection", FreePorts.One(), ""));

        static async Task NamesAsync(string cause, int port, string settings)
        {
            await using var node = await HostedApplication.StartAsync(
                akka => akka.AddHocon(settings, HoconAddMode.Prepend).WithZabSeedNodes($"127.0.0.1:{port}"));
            await node.LogsAsync(cause);
            Assert.Equal(1, node.CountLines("This node cannot join"));
        }
    }

    [Fact]
    public async Task A_node_that_the_TLS_client_port_refuses_names_the_cause()
    {
        using var foreign = new Authority("CN=Foreign");
        var own = _ca.Sign("CN=server", IPAddress.Loopback, null, [Authority.ServerUse, Authority.ClientUse]);
        await using var server = await InProcessServer.StartAsync(1, [_akkaPort], $$"""
            {{Tcp}}.ssl.certificate { {{Authority.Settings(_ca.File(own, "own.p12"))}} }
            akka.zab.client-port.tls {
              enabled = on, host = "127.0.0.1", port = {{_clientPort}}, authorities = "{{_ca.PemFile().Escaped()}}"
            }
            """);
        await using var plain = await StartNodeAsync();
        await using var untrusted = await StartNodeAsync(options =>
        {
            UseTls(options);
            options.TlsCertificate = foreign.File(foreign.Sign("CN=orders"));
            options.ConnectTimeout = TimeSpan.FromSeconds(10);
        });

        await plain.LogsAsync($"The client port {Servers} uses TLS, and this node does not");
        await untrusted.LogsAsync("this client's TLS certificate");
    }

    [Fact]
    public async Task A_missing_chroot_is_one_error_that_says_so()
    {
        await using var server = await StartServerAsync();
        await using var zab = await ZabClient.ConnectAsync($"{Servers}/missing");

        var error = await Assert.ThrowsAnyAsync<ZabException>(() => LeaseAccess.CheckAsync(zab, "/leases"));

        Assert.Contains("chroot /missing does not exist", error.Message);
        Assert.DoesNotContain("trial-", error.Message);
    }

    private static string TlsOf(Authority issuer, Authority trusted, string name) => $$"""
        {{Tcp}} {
          transport-class = "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"
          enable-ssl = on
          ssl.certificate { {{Authority.Settings(issuer.File(issuer.Sign($"CN={name}"), $"{name}.p12"))}} }
          ssl.authorities = "{{trusted.Write($"{name}-ca.der", trusted.Certificate.RawData).Escaped()}}"
        }
        """;

    private static async Task FailsAsync(string error, Func<Task> start) =>
        Assert.Contains(error, (await Assert.ThrowsAsync<ConfigurationException>(start)).Message);

    private void UseTls(ZabOptions options)
    {
        options.Tls = true;
        options.TlsAuthorities = _ca.PemFile();
        options.TlsCertificate = _ca.File(_ca.Sign("CN=orders"));
        options.TlsCertificatePassword = Authority.Password;
    }

    private Task<InProcessServer> StartServerAsync(string settings = "") => InProcessServer.StartAsync(
        1, [_akkaPort], $$"""
            akka.zab { system-name = orders, client-port.port = {{_clientPort}} }
            akka.cluster.gossip-interval = 200ms
            {{settings}}
            """);

    private Task<HostedApplication> StartNodeAsync(
        Action<ZabOptions>? client = null, Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder>? more = null) =>
        HostedApplication.StartAsync(
            akka =>
            {
                akka.WithZabSeedNodes();
                more?.Invoke(akka);
            },
            services: services => services.AddZabClient(Servers).Configure(options =>
            {
                options.SessionTimeout = TimeSpan.FromSeconds(30);
                client?.Invoke(options);
            }));

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
