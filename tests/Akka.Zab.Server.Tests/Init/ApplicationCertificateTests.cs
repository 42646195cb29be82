using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Remote.Transport;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Remoting;
using Akka.Zab.Server.Cli.Init;

namespace Akka.Zab.Server.Tests.Init;

/// <summary>Akka applications with the certificates of <c>zab init</c>, and its server, in this process.</summary>
[Trait("Tier", "System")]
public sealed class ApplicationCertificateTests : IAsyncLifetime
{
    private const string Tcp = "akka.remote.dot-netty.tcp", Orders = "clients/orders.pem", Admin = "admin/admin.pem";

    private readonly FolderOfFiles _files = new();
    private readonly List<ActorSystem> _applications = [];
    private readonly CancellationTokenSource _limit = new(Hang.Limit);
    private readonly int _port = FreePorts.InARow(4);
    private InProcessServer? _server;

    private Address Server => new("akka.ssl.tcp", "orders", "127.0.0.1", _port);

    public Task InitializeAsync()
    {
        foreach (var folder in (string[])["", "other"])
        {
            var plan = SetupPlan.Of(
                "zab", PathOf(folder), ["127.0.0.1"], new(_port, _port + 1, _port + 2), new(), ["orders"]);
            using var ca = new PrivateCa(DateTimeOffset.UtcNow, 100);
            new SetupFiles(plan with { SeedNodesFor = "orders" }, ca).Write();
        }
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_applications.Select(system => system.Terminate()));
        if (_server is not null) await _server.DisposeAsync();
        _limit.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task Nodes_form_one_cluster_with_the_server_and_their_certificate_opens_its_ACLs()
    {
        await StartServerAsync();
        var settings = $"akka.actor.provider = cluster, akka.cluster.seed-nodes = [\"{Server}\"]";
        ExtendedActorSystem[] nodes = [Start(Orders, settings), Start(Orders, settings)];

        await Task.WhenAll(nodes.Select(node =>
        {
            var up = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Cluster.Cluster.Get(node).RegisterOnMemberUp(up.SetResult);
            return up.Task.WaitAsync(_limit.Token);
        }));
        await nodes[0].ActorSelection($"{nodes[1].Provider.DefaultAddress}/user").ResolveOne(Hang.Limit);
        await DialAsync(_server!.System, Start(Orders).Provider.DefaultAddress);

        await using var writer = await ConnectAsync(nodes[0]);
        await using var reader = await ConnectAsync(nodes[1]);
        await writer.CreateAsync("/ours", [], CreateMode.Persistent, [new Acl(Permissions.All, "x509", "CN=orders")]);
        await writer.CreateAsync("/theirs", [], CreateMode.Persistent, [new Acl(Permissions.All, "x509", "CN=shop")]);
        await reader.GetDataAsync("/ours");
        await Assert.ThrowsAsync<NoAuthException>(() => reader.GetDataAsync("/theirs"));
    }

    [Theory]
    [InlineData("", "super:,x509:CN=admin")]
    [InlineData("akka.zab.client-port.tls.enabled = off", "super:,x509:CN=admin")]
    [InlineData("akka.zab.client-port { enabled = on, tls.authorities = OTHER_CA }", "")]
    [InlineData($"akka.zab.client-port.enabled = on, {Tcp}.ssl.require-mutual-authentication = off", "")]
    [InlineData($"akka.zab.client-port.tls.enabled = off, {Tcp}.ssl.suppress-validation = on, "
        + $"{Tcp}.ssl.authorities = OTHER_CA", "")]
    public async Task Only_a_certificate_that_is_verified_for_clients_gives_an_identity(string settings, string ids)
    {
        await StartServerAsync(settings.Replace("OTHER_CA", $"\"{PathOf("other/ca/ca.pem")}\""));

        await using var client = await ConnectAsync(Start(Admin));

        Assert.Equal(ids, await IdsAsync(client));
    }

    [Theory]
    [InlineData("akka.zab.client-port.tls.authorities = OTHER_CA")]
    [InlineData($"{Tcp}.ssl.require-mutual-authentication = off")]
    public async Task The_Akka_port_is_no_way_around_the_certificates_of_the_only_client_port(string settings)
    {
        await StartServerAsync(settings.Replace("OTHER_CA", $"\"{PathOf("other/ca/ca.pem")}\""));

        var connecting = ConnectAsync(Start(Admin));

        await Task.WhenAny(connecting, _server!.WarnsAsync("the client port requires a certificate"));
        await _limit.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
        Assert.True(_server.WarnsAsync("the client port requires a certificate").IsCompletedSuccessfully);
    }

    [Fact]
    public async Task The_next_process_at_an_address_has_its_own_identity()
    {
        await StartServerAsync();
        foreach (var (certificate, ids) in new[] { (Admin, "super:,x509:CN=admin"), (Orders, "x509:CN=orders") })
        {
            var system = Start(certificate, $"{Tcp}.port = {_port + 3}");
            await using (var client = await ConnectAsync(system)) Assert.Equal(ids, await IdsAsync(client));
            await system.Terminate();
        }
    }

    [Fact]
    public async Task A_server_refuses_an_application_as_a_member_even_without_a_secret()
    {
        await StartServerAsync("akka.zab.secret = \"\"");
        var application = Start(Orders);
        var address = application.Provider.DefaultAddress;

        var link = await DialAsync(application, Server, claimed: address);
        var vote = new Payload(SerializerId.Server, "vote/1", default);
        link.Write(new Remoting.Envelope($"{Server}/system/zab/peer", null, vote).Write().ToByteString());
        await _server!.WarnsAsync("only servers may send it");

        GuardedTransport.GuardOf(_server.System)!.Protect([address]);
        await link.Ended.WaitAsync(_limit.Token);
        await RefusesAsync(_server.System, address, "is an application's");
        await DialAsync(application, Server, claimed: address);
        await _server.WarnsAsync("is an application's");
    }

    [Fact]
    public async Task A_server_does_not_start_with_an_applications_certificate()
    {
        var failure = await Record.ExceptionAsync(
            () => StartServerAsync($"akka.zab.client-port.tls.enabled = off\n{Certificate(Orders)}"));

        Assert.Contains("lacks serverAuth", $"{failure}");
    }

    [Fact]
    public async Task Clients_refuse_an_application_at_a_servers_address()
    {
        var (client, misplaced) = (Start(Orders), Start(Orders, $"{Tcp}.port = {_port}"));
        var earlier = await DialAsync(client, Server, claimed: client.Provider.DefaultAddress);

        var connecting = ConnectAsync(client);

        await earlier.Ended.WaitAsync(_limit.Token);
        await RefusesAsync(client, Server, "is an application's");
        var inbound = await DialAsync(misplaced, client.Provider.DefaultAddress, claimed: Server);
        await inbound.Ended.WaitAsync(_limit.Token);
        Assert.Null(inbound.Origin);
        await _limit.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
    }

    [Fact]
    public async Task A_node_is_refused_by_peers_with_another_CA_or_a_host_certificate_and_by_plain_TLS_clients()
    {
        var node = Start(Orders).Provider.DefaultAddress;

        var foreign = Start(Orders, $"{Tcp}.ssl.authorities = \"{PathOf("other/ca/ca.pem")}\"");
        await RefusesAsync(foreign, node, "is not trusted");
        await RefusesAsync(Start("server-1/server.pem"), node, "is not trusted");

        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, node.Port!.Value);
        await using var tls = new SslStream(socket.GetStream());
        var log = new LimitedLog(Event.NoLogger.Instance, TimeProvider.System);
        var policy = new Client.Remoting.Trust("", PathOf("ca/ca.pem"), "", log).Policy([]);
        var failure = await Assert.ThrowsAsync<AuthenticationException>(() => tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "orders", CertificateChainPolicy = policy }));
        Assert.Contains("NotValidForUsage", failure.GetBaseException().Message);
    }

    private static async Task<string> IdsAsync(ZabClient client) => string.Join(',', (await client.WhoAmIAsync())
        .Where(one => one.Scheme is "x509" or "super").Select(one => $"{one.Scheme}:{one.Id}").Order());

    private static async Task RefusesAsync(ActorSystem from, Address to, string reason) => Assert.Contains(
        reason, (await Assert.ThrowsAsync<InvalidAssociationException>(() => DialAsync(from, to))).Message);

    private static async Task<SocketAssociation> DialAsync(ActorSystem from, Address to, Address? claimed = null)
    {
        var link = (SocketAssociation)await SocketTransport.Of(from)!.Associate(to.WithProtocol("ssl.tcp"));
        link.ReadHandlerSource.SetResult(new ActorHandleEventListener(ActorRefs.Nobody));
        if (claimed is not null) link.Write(ControlFrame.Handshake(claimed.WithProtocol("ssl.tcp"), 1).ToByteString());
        return link;
    }

    private Task<ZabClient> ConnectAsync(ActorSystem system) =>
        ZabClient.ConnectAsync(system, [$"{Server}"], new() { ConnectTimeout = Hang.Limit }, _limit.Token);

    private string PathOf(string file) => Path.Combine(_files.Folder, file).Replace('\\', '/');

    private string Certificate(string file) => $"{Tcp}.ssl.certificate.path = \"{PathOf(file)}\"";

    private async Task StartServerAsync(string settings = "")
    {
        // A lone server that can be reconfigured delays its first election.
        settings += "\nakka.zab.reconfig = off";
        _server = await InProcessServer.StartAsync(1, [], File.ReadAllText(PathOf("server-1/zab.conf")) + settings);
        await _server.ServingAsync();
    }

    private ExtendedActorSystem Start(string certificate, string settings = "")
    {
        var system = ActorSystem.Create("orders", $$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            {{Tcp}} {
              transport-class = "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"
              hostname = "127.0.0.1", port = 0, enable-ssl = on
              ssl { authorities = "{{PathOf("clients/ca.pem")}}", validate-certificate-hostname = on }
            }
            {{Certificate(certificate)}}
            {{settings}}
            """);
        _applications.Add(system);
        return (ExtendedActorSystem)system;
    }
}
