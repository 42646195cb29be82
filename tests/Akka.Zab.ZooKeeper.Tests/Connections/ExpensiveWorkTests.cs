using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Client.Remoting;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>Expensive work waits for a slow lane, which these tests run step by step.</summary>
public class ExpensiveWorkTests : ConnectionTestKit
{
    private readonly SlowLane _lane = new("manual", maxThreads: 0);

    private static ConnectionLimits Limits => new() { ReplyBuffer = 64 << 10 };

    private PortServices Lanes => new() { RequestLane = _lane, ReplyLane = _lane };

    [Theory]
    [InlineData(1 << 20)]
    [InlineData(64)]
    public async Task A_long_reply_takes_a_turn_for_each_buffer_and_keeps_its_place(int serverBuffer)
    {
        var (client, sink) = await ConnectedAsync(Limits, serverBuffer, Lanes);
        await client.SendAsync(Get(1, "/a"), Get(2, "/a"), Get(3, "/a"));
        await Session.ExpectMsgAsync<ClientRequests>();

        sink.Deliver([new ClientOutput(1, 1, new DataReply(new byte[200_000], default))]);
        sink.Deliver([Event("/a"), Missing(2)]);
        var reading = client.ReceiveAsync();
        for (var turn = 0; turn < 4; turn++) await GiveTurnAsync();

        Assert.Equal(200_092, (await reading)!.Length);
        Assert.Equal(34, (await client.ReceiveAsync())!.Length);
        Assert.Equal(Reply(2, 1, -101), await client.ReceiveAsync());
        sink.Deliver([Missing(3)]);
        Assert.Equal(Reply(3, 1, -101), await client.ReceiveAsync());
    }

    [Fact]
    public async Task A_reply_of_100_KB_takes_a_turn_only_if_others_wait()
    {
        var (client, sink) = await ConnectedAsync(services: new() { ReplyLane = _lane });
        await client.SendAsync(Get(1, "/a"), Get(2, "/a"));
        await Session.ExpectMsgAsync<ClientRequests>();
        var reply = new DataReply(new byte[100_000], default);

        sink.Deliver([new ClientOutput(1, 1, reply)]);
        Assert.Equal(0, _lane.Count);
        Assert.Equal(100_092, (await client.ReceiveAsync())!.Length);

        _lane.Add(() => { });
        sink.Deliver([new ClientOutput(2, 1, reply)]);
        Assert.Equal(2, _lane.Count);
    }

    [Theory]
    [InlineData("burst")]
    [InlineData("watches")]
    [InlineData("Kerberos")]
    public async Task Expensive_requests_wait_while_another_client_writes(string kind)
    {
        var (crowd, _) = await ConnectedAsync(Limits, services: Lanes);
        var (other, _) = await ConnectedAsync(Limits, services: Lanes);
        await crowd.SendAsync(kind switch
        {
            "burst" => [.. Enumerable.Range(1, 500).Select(xid => Get(xid, "/a"))],
            "watches" => [Frame.Request(1, 101).Long(0).Int(1).String(new('/', 9000)).Int(0).Int(0).WithLength()],
            _ => [Frame.Request(1, 102).Buffer(new byte[700]).WithLength()],
        });
        await WhenQueuedAsync(1);

        await other.SendAsync(Frame.Request(9, 5).String("/a").Buffer(new byte[9000]).Int(-1).WithLength());
        Assert.Equal([9], XidsOf(await Session.ExpectMsgAsync<ClientRequests>()));
        await GiveTurnAsync();

        Assert.Equal(1, XidsOf(await Session.ExpectMsgAsync<ClientRequests>()).First());
    }

    [Fact]
    public async Task The_newest_TLS_client_completes_its_handshake_before_an_older_one_begins()
    {
        using var ca = new Authority();
        using var certificate = ca.Sign("CN=server");
        var own = new OwnCertificate(certificate, []);
        var log = new LimitedLog(NoLogger.Instance, TimeProvider.System);
        var certificates = new Certificates(() => own, "the port", false, NoLogger.Instance, TimeProvider.System);
        var tls = new TlsOptions(certificates, new Trust("", "", "", log), ClientCertificates.None, false, log)
        {
            Handshakes = _lane,
        };
        var limits = new ConnectionLimits(HandshakeTimeout: TimeSpan.FromHours(1));
        await using var port = await ClientPort.OpenAsync(
            new PortSettings("127.0.0.1", 0, 0, [], limits) { Tls = ("127.0.0.1", 0, tls) }, new PortServices(),
            Task.FromResult(Registry.Ref), (_, _, _, _) => Task.FromResult<ServerSnapshot?>(null), NoLogger.Instance);
        // A client that sends nothing takes no place in the queue.
        await using var silent = await RawSession.DialAsync(port.SecureEndpoint!);
        var older = ConnectAsync();
        await WhenQueuedAsync(1);
        // Only a long queue serves its newest first.
        for (var i = 1; i < 16; i++) _lane.EnterNewestFirst(default).OnCompleted(() => { });
        var newer = ConnectAsync();

        await AwaitConditionAsync(
            () => Task.Run(() => (_lane.Count > 16 && !_lane.RunNext()) || Registry.HasMessages));

        await using var admitted = await newer.WaitAsync(TestClient.Patience);
        Assert.False(older.IsCompleted);
        await Poll.UntilAsync(() => Task.Run(() => !_lane.RunNext() && older.IsCompleted), TestClient.Patience, 1);
        await using var delayed = await older;

        async Task<SslStream> ConnectAsync()
        {
            var stream = await ca.DialAsync(port.SecureEndpoint!, null);
            await stream.WriteAsync(Frame.Connect());
            return stream;
        }
    }

    [Fact]
    public async Task A_handshake_on_the_remoting_port_waits_for_its_lane()
    {
        var settings = TlsSettings.Read("certificate.path = unread.p12", Sys.Settings);
        var tls = new Tls(settings, NoLogger.Instance) { Handshakes = _lane };
        using var abandon = new CancellationTokenSource();

        var accepting = tls.AcceptAsync(new MemoryStream([22]), "peer", abandon.Token);

        Assert.Equal(1, _lane.Count);
        await abandon.CancelAsync();
        _lane.RunNext();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => accepting);
    }

    [Fact]
    public async Task A_connection_waits_in_the_backlog_while_too_many_handshakes_are_queued()
    {
        using var listener = new GuardedListener(new IPEndPoint(IPAddress.Loopback, 0), _ => true, _ => { })
        {
            Handshakes = _lane,
        };
        for (var i = 0; i < GuardedListener.MaxQueuedHandshakes; i++) _lane.Add(() => { });
        using var client = new TcpClient();
        await client.ConnectAsync(listener.Endpoint);

        var accepting = listener.AcceptAsync().AsTask();
        Assert.False(accepting.IsCompleted);
        _lane.RunNext();

        await using var accepted = await accepting.WaitAsync(TestClient.Patience);
        Assert.NotNull(accepted);
    }

    [Fact]
    public async Task Listings_run_one_at_a_time_and_summaries_do_not_wait_for_them()
    {
        var (pacer, release) = (new WordPacer(), new TaskCompletionSource<string?>());
        static Task<string?> ThreadName() => Task.FromResult(Thread.CurrentThread.Name);
        _ = pacer.RunAsync(FourLetterWord.Dump, 1, () => release.Task);
        var second = pacer.RunAsync(FourLetterWord.Wchp, 1, ThreadName);

        var summary = pacer.RunAsync(FourLetterWord.Mntr, 10_000, ThreadName);
        Assert.Equal("zab-summaries", await summary.WaitAsync(TestClient.Patience));
        Assert.False(second.IsCompleted);
        release.SetResult(null);

        Assert.Equal("zab-listings", await second.WaitAsync(TestClient.Patience));
    }

    private Task WhenQueuedAsync(int steps) => Poll.UntilAsync(() => _lane.Count == steps, TestClient.Patience, 5);

    private async Task GiveTurnAsync()
    {
        await WhenQueuedAsync(1);
        _lane.RunNext();
    }
}
