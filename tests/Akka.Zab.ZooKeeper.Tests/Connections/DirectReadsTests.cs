using System.IO.Pipelines;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Metrics;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Tests.Jute;
using Akka.Zab.ZooKeeper.Tests.Whole;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>Which reads a connection answers itself. The test actor replaces the registry and the session.</summary>
public class DirectReadsTests : ActorTest
{
    private readonly DirectReads _reads =
        new(new PublishedTree(false, MemberMetrics.None.BytesRead) { Tree = DirectReplyTests.Tree });

    [Fact]
    public async Task Reads_are_answered_directly_only_up_to_the_first_other_request()
    {
        var client = await ConnectAsync();

        await client.SendAsync(Get(1), Get(2), Frame.Request(3, 2).String("/a").Int(-1).WithLength(), Get(4));

        Assert.Equal((1, 2), (await XidAsync(client), await XidAsync(client)));
        await ExpectAsync(3, 4);
        await client.SendAsync(Get(5));
        await ExpectAsync(5);
    }

    [Fact]
    public async Task A_read_does_not_overtake_a_pending_event()
    {
        var client = await ConnectAsync();
        _reads.Announce();

        await client.SendAsync(Get(1));

        await ExpectAsync(1);
    }

    [Fact]
    public async Task Bytes_inside_an_oversized_request_are_not_mistaken_for_reads()
    {
        var client = await ConnectAsync(new ConnectionLimits(MaxFrame: 100));
        var inside = Enumerable.Repeat(Get(9), 10).SelectMany(bytes => bytes).ToArray();
        await client.SendAsync(new Frame().Int(8 + inside.Length).Int(1).Int(5).Bytes);
        await ExpectAsync(1);
        ((IClientSink)client.Connection).Deliver([new ClientOutput(1, 1, new ErrorReply(ZabError.MarshallingError))]);
        Assert.Equal(1, await XidAsync(client));

        await client.SendAsync(inside, Get(2, watch: true));

        await ExpectAsync(2);
        client.Hang();
        Assert.Empty(await client.ReceiveAllAsync());
    }

    [Fact]
    public async Task Reads_that_straddle_the_transports_buffers_are_answered_directly()
    {
        var client = await ConnectAsync();

        // Each request takes 19 bytes, so the ends of the pipe's 4 KiB buffers fall within requests.
        await client.SendAsync([.. Enumerable.Range(1, 1000).Select(xid => Get(xid))]);

        for (var xid = 1; xid <= 1000; xid++) Assert.Equal(xid, await XidAsync(client));
        Assert.False(HasMessages);
    }

    [Theory]
    [InlineData(0, 101)]
    [InlineData(1, 62)]
    public async Task Over_64_KiB_are_answered_directly_only_if_nobody_waits(int waiting, int firstOfSession)
    {
        var lane = new SlowLane("manual", maxThreads: 0);
        for (var i = 0; i < waiting; i++) lane.Add(() => { });
        var client = await ConnectAsync(services: new() { ReplyLane = lane });

        // Each reply has 1,092 bytes. The last read sets a watch.
        await client.SendAsync([.. Enumerable.Range(1, 101).Select(
            xid => Frame.Request(xid, 4).String("/a/größer").Bool(xid == 101).WithLength())]);

        Assert.Equal(firstOfSession, (await ExpectMsgAsync<ClientRequests>()).Requests[0].Xid);
    }

    [Fact]
    public async Task A_client_that_always_has_more_requests_does_not_keep_the_transports_thread()
    {
        var replies = new FlushObserver();
        var inline = new PipeOptions(readerScheduler: PipeScheduler.Inline, useSynchronizationContext: false);
        var client = await ConnectAsync(input: inline, output: _ => PipeWriter.Create(replies));
        var answeredInline = 0;

        // A round starts inline only if the read loop is already waiting, so it may have to be repeated.
        for (var round = 0; round < 100 && answeredInline == 0; round++)
        {
            var left = 3 * ClientConnection.ReadsPerYield;
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var transport = new Thread(() => client.SendAsync(Get(1)));
            replies.OnFlush = () =>
            {
                if (Thread.CurrentThread == transport) answeredInline++;
                if (--left > 0) client.SendAsync(Get(1));
                else done.SetResult();
            };
            transport.Start();
            await done.Task.WaitAsync(TestClient.Patience);
            transport.Join();
        }

        Assert.InRange(answeredInline, 1, ClientConnection.ReadsPerYield);
    }

    /// <summary>Runs against a real server, whose threads race: one client writes while the other reads as fast as it can.</summary>
    [Fact]
    public async Task No_read_shows_a_change_before_its_event_nor_the_old_data_after_it()
    {
        await using var server = await OneServer.StartAsync();
        using var writer = await server.ConnectAsync();
        using var reader = await server.ConnectAsync();
        await writer.CreateAsync("/a", "0"u8.ToArray());
        await reader.CallAsync((int)OpCode.AddWatch, frame => frame.String("/a").Int(0));

        var writing = Task.Run(async () =>
        {
            for (var i = 1; i <= 300; i++) await writer.SetAsync("/a", System.Text.Encoding.UTF8.GetBytes($"{i}"));
        });
        while (!writing.IsCompleted)
        {
            var data = await reader.GetAsync("/a");
            Assert.Equal($"{reader.Events.Count}", data);
        }

        await writing;
        Assert.Equal("300", await reader.GetAsync("/a"));
    }

    private static byte[] Get(int xid, bool watch = false) =>
        Frame.Request(xid, 4).String("/a").Bool(watch).WithLength();

    private static async Task<int> XidAsync(TestClient client) =>
        new JuteReader((await client.ReceiveAsync()).AsSpan(4)).ReadInt();

    private async Task ExpectAsync(params int[] xids) =>
        Assert.Equal(xids, (await ExpectMsgAsync<ClientRequests>()).Requests.Select(request => request.Xid));

    private async Task<TestClient> ConnectAsync(
        ConnectionLimits? limits = null, PipeOptions? input = null, Func<PipeWriter, PipeWriter>? output = null,
        PortServices? services = null)
    {
        _reads.Allow(Identities.None, TimeProvider.System, long.MaxValue);
        var client = new TestClient(TestActor, limits, services: services, output: output, input: input);
        await client.SendAsync(Frame.Connect());
        var sink = (await ExpectMsgAsync<AttachClient>()).Sink;
        sink.Offer(_reads);
        sink.Connected(new Connected(9, new byte[16], 4000, TestActor));
        if (output is null) await client.ReceiveAsync();
        return client;
    }

    private sealed class FlushObserver : MemoryStream
    {
        public Action? OnFlush { get; set; }

        public override void Flush() => OnFlush?.Invoke();
    }
}
