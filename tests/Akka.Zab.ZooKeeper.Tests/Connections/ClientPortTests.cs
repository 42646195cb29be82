using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Tests.Jute;
using Akka.Zab.ZooKeeper.Tests.Whole;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

public class ClientPortTests : ActorTest
{
    readonly TestProbe _registry;
    readonly TestProbe _session;

    public ClientPortTests()
    {
        _registry = CreateTestProbe();
        _session = CreateTestProbe();
    }

    Task<ClientPort> OpenAsync(
        int port = 0, int maxPerAddress = 0, int max = 0, string host = "127.0.0.1", Reserve? reserve = null,
        Task<IActorRef>? registry = null) => ClientPort.OpenAsync(
        new PortSettings(
            host, port, maxPerAddress,
            [FourLetterWord.Ruok, FourLetterWord.Srvr, FourLetterWord.Gtmk, FourLetterWord.Stmk],
            new ConnectionLimits(), max),
        new PortServices { Reserve = reserve },
        registry ?? Task.FromResult(_registry.Ref), (_, _, _, _) => Task.FromResult<ServerSnapshot?>(null), Logging.GetLogger(Sys, "port"));

    static async Task<TcpClient> DialAsync(ClientPort port)
    {
        var client = new TcpClient();
        await client.ConnectAsync(port.Endpoint);
        return client;
    }

    static async Task<byte[]> AllAsync(TcpClient client)
    {
        using var patience = new CancellationTokenSource(TestClient.Patience);
        using var all = new MemoryStream();
        await client.GetStream().CopyToAsync(all, patience.Token);
        return all.ToArray();
    }

    async Task<(TcpClient Client, IClientSink Sink)> ConnectedAsync(ClientPort port)
    {
        var client = await DialAsync(port);
        await client.GetStream().WriteAsync(Frame.Connect());
        var sink = (await _registry.ExpectMsgAsync<AttachClient>()).Sink;
        sink.Connected(new Connected(9, new byte[16], 4000, _session.Ref));
        await client.GetStream().ReadExactlyAsync(new byte[41]);
        return (client, sink);
    }

    [Fact]
    public async Task A_client_that_comes_before_the_members_actors_is_served_when_they_are_there()
    {
        var registry = new TaskCompletionSource<IActorRef>();
        await using var port = await OpenAsync(registry: registry.Task);
        using var client = await DialAsync(port);
        await client.GetStream().WriteAsync(Frame.Connect());

        registry.SetResult(_registry.Ref);

        await _registry.ExpectMsgAsync<AttachClient>(TestClient.Patience);
    }

    [Fact]
    public async Task A_client_is_served_over_tcp()
    {
        await using var port = await OpenAsync();
        var (client, sink) = await ConnectedAsync(port);
        await client.GetStream().WriteAsync(Frame.Request(3, 4).String("/a").Bool(false).WithLength());
        await _session.ExpectMsgAsync<ClientRequests>();
        sink.Deliver([new ClientOutput(3, 1, new ErrorReply(ZabError.NoNode))]);
        var reply = new byte[20];
        await client.GetStream().ReadExactlyAsync(reply);
        Assert.Equal(new Frame().Int(3).Long(1).Int(-101).WithLength(), reply);
        client.Dispose();
        await _session.ExpectMsgAsync<Detach>();
    }

    [Theory]
    [InlineData("localhost", "127.0.0.1", "::1")]
    [InlineData("0.0.0.0", "127.0.0.1", "::1")]
    [InlineData("::", "127.0.0.1", "::1")]
    [InlineData("::1", "::1")]
    public async Task It_listens_at_every_address_that_the_host_stands_for(string host, params string[] addresses)
    {
        await using var port = await OpenAsync(host: host);
        foreach (var address in addresses.Select(IPAddress.Parse))
        {
            if (address.AddressFamily == AddressFamily.InterNetworkV6 && !HasIPv6()) continue;
            using var client = new TcpClient(address.AddressFamily);
            await client.ConnectAsync(address, port.Endpoint.Port);
            await client.GetStream().WriteAsync(Frame.Connect());
            // ACLs and limits go by an address of IPv4 as such.
            Assert.StartsWith(
                address.AddressFamily == AddressFamily.InterNetwork ? "127.0.0.1:" : "[::1]:",
                (await _registry.ExpectMsgAsync<AttachClient>()).Remote);
        }
    }

    static bool HasIPv6()
    {
        try
        {
            using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.IPv6Loopback, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task New_clients_are_refused_while_only_what_the_server_needs_is_left_and_the_log_says_so(bool files)
    {
        var used = files ? 0L : 90;
        await using var port = await OpenAsync(reserve: new Reserve(1024, files ? 0 : 900, () => (used << 20, 100 << 20)));
        await EventFilter.Warning(contains: files ? "ulimit -n is 1024" : "90 of 100 MiB").ExpectOneAsync(async () =>
        {
            for (var i = 0; i < 3; i++) Assert.Empty(await AllOrNoneAsync(await DialAsync(port)));
        });
        if (files) return;
        used = 50;
        await ConnectedAsync(port);
    }

    static async Task<byte[]> AllOrNoneAsync(TcpClient client)
    {
        try
        {
            return await AllAsync(client);
        }
        catch (IOException)
        {
            return []; // reset
        }
    }

    [Theory]
    [InlineData(40, 1024, 896)]
    [InlineData(100, 1_048_576, 1_048_064)]
    [InlineData(100, 256, 192)]
    [InlineData(100, 140, 120)]
    [InlineData(100, 100, 100)]
    public void Some_files_are_kept_whatever_the_limit_is(long open, long most, long forClients)
        => Assert.Equal(forClients, OpenFiles.ForConnections(open, most));

    [Fact]
    public async Task A_taken_port_is_told_in_one_sentence()
    {
        await using var port = await OpenAsync();
        var refusal = await Assert.ThrowsAsync<IOException>(() => OpenAsync(port.Endpoint.Port));
        Assert.Equal($"The client port 127.0.0.1:{port.Endpoint.Port} cannot be opened: it is taken.", refusal.Message);
    }

    [Fact]
    public async Task Closing_the_port_closes_the_connections_and_detaches_the_clients()
    {
        var port = await OpenAsync();
        var (client, _) = await ConnectedAsync(port);
        await port.DisposeAsync();
        Assert.Empty(await AllAsync(client));
        await _session.ExpectMsgAsync<Detach>();
        await Assert.ThrowsAnyAsync<SocketException>(() => DialAsync(port));
    }

    [Fact]
    public async Task There_are_no_more_connections_than_there_may_be()
    {
        await using var port = await OpenAsync(max: 2);
        var (first, _) = await ConnectedAsync(port);
        var (second, _) = await ConnectedAsync(port);
        Assert.Empty(await AllAsync(await DialAsync(port)));
        first.Dispose();
        await _session.ExpectMsgAsync<Detach>();
        second.Dispose();
        await _session.ExpectMsgAsync<Detach>();
    }

    [Fact]
    public async Task The_trace_mask_is_set_and_shown()
    {
        await using var port = await OpenAsync();
        Assert.Equal("306", await AskAsync("gtmk"u8.ToArray()));
        Assert.Equal("513", await AskAsync([.. "stmk"u8, 0, 0, 0, 0, 0, 0, 2, 1]));
        Assert.Equal("513", await AskAsync("gtmk"u8.ToArray()));

        async Task<string> AskAsync(byte[] word)
        {
            using var client = await DialAsync(port);
            await client.GetStream().WriteAsync(word);
            return Encoding.ASCII.GetString(await AllAsync(client));
        }
    }

    [Fact]
    public async Task An_address_has_no_more_connections_than_it_may()
    {
        await using var port = await OpenAsync(maxPerAddress: 1);
        var (first, _) = await ConnectedAsync(port);
        var second = await DialAsync(port);
        Assert.Empty(await AllAsync(second));
        first.Dispose();
        await _session.ExpectMsgAsync<Detach>();
    }

    Task<ClientPort> OpenSecureAsync(X509Certificate2 certificate, int maxPerAddress)
    {
        var log = new LimitedLog(Logging.GetLogger(Sys, "port"), TimeProvider.System);
        var own = new OwnCertificate(certificate, []);
        var tls = new TlsOptions(
            new Client.Remoting.Certificates(() => own, "the port", false, Logging.GetLogger(Sys, "port"), TimeProvider.System),
            new Trust("", "", "", log), ClientCertificates.None, suppressValidation: false, log);
        var limits = new ConnectionLimits(HandshakeTimeout: TimeSpan.FromSeconds(3));
        return ClientPort.OpenAsync(
            new PortSettings("127.0.0.1", 0, maxPerAddress, [FourLetterWord.Ruok], limits) { Tls = ("127.0.0.1", 0, tls) },
            new PortServices(),
            Task.FromResult(_registry.Ref), (_, _, _, _) => Task.FromResult<ServerSnapshot?>(null), Logging.GetLogger(Sys, "port"));
    }

    /// <summary>The answer to ruok; empty if the port has no place for one who asks.</summary>
    static async Task<string> RuokAsync(ClientPort port)
    {
        using var client = await DialAsync(port);
        try
        {
            await client.GetStream().WriteAsync("ruok"u8.ToArray());
            return Encoding.ASCII.GetString(await AllAsync(client));
        }
        catch (IOException)
        {
            return ""; // closed before it had read the word
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "System")]
    public async Task A_client_that_takes_nothing_leaves_its_place_when_its_session_has_ended(bool isSecure)
    {
        using var certificates = new Authority();
        using var certificate = certificates.Sign("CN=server");
        await using var port = await OpenSecureAsync(certificate, maxPerAddress: 1);
        await using var client = isSecure
            ? await certificates.DialAsync(port.SecureEndpoint!, null)
            : await RawSession.DialAsync(port.Endpoint);
        await client.WriteAsync(Frame.Connect());
        var sink = (await _registry.ExpectMsgAsync<AttachClient>()).Sink;
        sink.Connected(new Connected(9, new byte[16], 4000, _session.Ref));
        var asked = Enumerable.Range(1, 100).Select(i => Frame.Request(i, 4).String("/a").Bool(false).WithLength()).ToArray();
        await client.WriteAsync(asked.SelectMany(frame => frame).ToArray());
        for (var read = 0; read < asked.Length; read += (await _session.ExpectMsgAsync<ClientRequests>()).Requests.Length) ;
        var reply = new DataReply(new byte[1 << 20], default);
        sink.Deliver([.. asked.Select((_, i) => new ClientOutput(i + 1, 1, reply))]);
        Assert.Equal("", await RuokAsync(port));
        sink.Disconnected(DisconnectReason.SessionExpired);
        await AwaitAssertAsync(async () => Assert.Equal("imok", await RuokAsync(port)), TestClient.Patience);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Who_does_not_finish_the_handshake_of_TLS_counts_and_is_closed_after_a_while()
    {
        using var certificates = new Authority();
        using var certificate = certificates.Sign("CN=server");
        await using var port = await OpenSecureAsync(certificate, maxPerAddress: 3);
        using var halfOpen = new HalfOpenHandshakes();
        // Only these ask for a place: one who came to see whether the port is full might take the last place himself.
        await EventFilter.Warning(contains: "the limit of connections is reached")
            .ExpectOneAsync(TestClient.Patience, () => halfOpen.OpenAsync(port.SecureEndpoint!, 4));
        await halfOpen.ClosedAsync().WaitAsync(TestClient.Patience);
        await AwaitAssertAsync(async () => Assert.Equal("imok", await RuokAsync(port)), TestClient.Patience);
    }

    [Theory]
    [InlineData("ruok", "imok")]
    [InlineData("srvr", "This ZooKeeper instance is not currently serving requests")]
    [InlineData("stat", "stat is not executed because it is not in the whitelist.")]
    [InlineData("wchp", "wchp is not executed because it is not in the whitelist.")]
    public async Task Words_are_answered_if_they_are_in_the_list(string word, string answer)
    {
        await using var port = await OpenAsync();
        using var client = await DialAsync(port);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(word));
        Assert.Equal(answer, Encoding.ASCII.GetString(await AllAsync(client)));
    }
}
