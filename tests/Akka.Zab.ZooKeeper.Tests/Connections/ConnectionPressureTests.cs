using System.IO.Pipelines;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Tests.Jute;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>Backpressure bounds the cost of a client that sends many requests or reads slowly.</summary>
public class ConnectionPressureTests : ConnectionTestKit
{
    [Fact]
    public async Task An_exhausted_budget_pauses_the_connections_that_have_requests_in_flight()
    {
        var budget = new OutstandingBudget(38);
        var (greedy, greedySink) = await ConnectedAsync(services: new() { Requests = budget });
        await greedy.SendAsync(Get(1, "/a"), Get(2, "/a"));
        await Session.ExpectMsgAsync<ClientRequests>(requests => requests.Requests.Length == 2);
        await AwaitConditionAsync(() => Task.FromResult(!greedy.Connection.Snapshot().Reading));
        await greedy.SendAsync(Get(3, "/a"));
        // A client with nothing in flight may always send a request.
        var (modest, modestSink) = await ConnectedAsync(services: new() { Requests = budget });
        await modest.SendAsync(Get(9, "/b"));
        Assert.Equal(9, (await Session.ExpectMsgAsync<ClientRequests>()).Requests.Single().Xid);
        modestSink.Deliver([Missing(9)]);
        Assert.Equal(Reply(9, 1, -101), await modest.ReceiveAsync());
        Assert.False(Session.HasMessages);
        greedySink.Deliver([Missing(1), Missing(2)]);
        Assert.Equal(3, (await Session.ExpectMsgAsync<ClientRequests>()).Requests.Single().Xid);
        greedy.Hang();
        await greedy.Ended;
        Assert.Equal(0, budget.Used);
    }

    [Fact]
    public async Task A_client_that_does_not_read_costs_one_reply_buffer_and_references_for_the_rest()
    {
        var lane = new SlowLane("manual", maxThreads: 0);
        var (client, sink) = await ConnectedAsync(
            new ConnectionLimits(MaxRequests: 50_000, MaxReply: 2 << 20), serverBuffer: 64, new() { ReplyLane = lane });
        var reply = new DataReply(new byte[1 << 20], default);
        var ask = Enumerable.Range(1, 2000).Select(i => Get(i, "/a")).ToArray();
        await client.SendAsync(ask);
        for (var read = 0; read < 2000; read += (await Session.ExpectMsgAsync<ClientRequests>()).Requests.Length) ;
        // This thread encodes the replies. The heap's size would also count the tests that run in parallel.
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 1; i <= 2000; i++) sink.Deliver([new ClientOutput(i, 1, reply)]);
        Assert.True(lane.RunNext());
        Assert.Equal(0, lane.Count);
        var after = GC.GetAllocatedBytesForCurrentThread();
        // 2 GB of replies are owed.
        Assert.InRange(after - before, 1, 16 << 20);
        client.Hang();
        client.Connection.Abort();
    }

    [Fact]
    public async Task Small_events_for_a_client_that_does_not_read_share_the_transports_buffers()
    {
        var pipe = new Pipe();
        var client = new TestClient(Registry.Ref, output: _ => pipe.Writer);
        await client.SendAsync(Frame.Connect());
        var sink = (await Registry.ExpectMsgAsync<AttachClient>()).Sink;
        sink.Connected(new Connected(9, Secret, 4000, Session.Ref));

        for (var i = 0; i < 1000; i++) sink.Deliver([Event("/a")]);

        var unsent = (await pipe.Reader.ReadAsync()).Buffer;
        var buffers = 0;
        foreach (var _ in unsent) buffers++;
        Assert.Equal(Accepted.Length + (1000 * 34), unsent.Length);
        Assert.InRange(buffers, 1, 10);
        client.Connection.Abort();
    }

    [Fact]
    public async Task The_longest_frame_is_accepted()
    {
        var (client, _) = await ConnectedAsync();
        var data = new byte[0xFFFFF - 8 - 6 - 4 - 4];
        await client.SendAsync(Frame.Request(1, 5).String("/a").Buffer(data).Int(-1).WithLength());
        var set = Assert.IsType<SetData>((await Session.ExpectMsgAsync<ClientRequests>()).Requests[0].Operation);
        Assert.Equal(data.Length, set.Data!.Length);
    }

    [Fact]
    public async Task With_too_many_requests_in_flight_no_more_are_read_until_half_are_answered()
    {
        var (client, sink) = await ConnectedAsync(new ConnectionLimits(MaxRequests: 4));
        await client.SendAsync(Get(1, "/a"), Get(2, "/a"), Get(3, "/a"), Get(4, "/a"));
        await Session.ExpectMsgAsync<ClientRequests>(requests => requests.Requests.Length == 4);
        await AwaitConditionAsync(() => Task.FromResult(!client.Connection.Snapshot().Reading));
        await client.SendAsync(Get(5, "/a"));
        sink.Deliver([Missing(1), Missing(2)]);
        for (var i = 1; i <= 2; i++) Assert.Equal(Reply(i, 1, -101), await client.ReceiveAsync());
        Assert.False(Session.HasMessages);
        sink.Deliver([Missing(3)]);
        Assert.Equal(5, (await Session.ExpectMsgAsync<ClientRequests>()).Requests.Single().Xid);
    }

    [Fact]
    public async Task A_client_that_reads_slowly_gets_everything_in_order_and_its_requests_wait_meanwhile()
    {
        var (client, sink) = await ConnectedAsync(serverBuffer: 64);
        for (var i = 0; i < 100; i++) sink.Deliver([Event($"/{i}"), Event($"/{i}b")]);
        // If the connection awaited a read already, this one still reaches the session; the next one does not.
        await client.SendAsync(Get(1, "/a"));
        await AwaitConditionAsync(() => Task.FromResult(!client.Connection.Snapshot().Reading));
        await client.SendAsync(Get(2, "/a"));
        for (var i = 0; i < 200; i++)
        {
            Assert.False(client.Connection.Snapshot().Reading);
            var path = $"/{i / 2}{(i % 2 == 0 ? "" : "b")}";
            var expected = new Frame().Int(-1).Long(1).Int(0).Int(3).Int(3).String(path);
            Assert.Equal(expected.WithLength(), await client.ReceiveAsync());
        }
        var requests = new List<int>();
        while (requests.Count < 2) requests.AddRange(XidsOf(await Session.ExpectMsgAsync<ClientRequests>()));
        Assert.Equal([1, 2], requests);
    }

    [Fact]
    public async Task A_client_that_does_not_read_at_all_loses_its_connection_at_a_limit()
    {
        var (client, sink) = await ConnectedAsync(new ConnectionLimits(MaxWaitingOutputs: 50), serverBuffer: 64);
        for (var i = 0; i < 60; i++) sink.Deliver([Event("/some/path/that/fills/the/buffer/of/the/transport")]);
        await client.Ended;
        await Session.ExpectMsgAsync<Detach>();
    }

    [Fact]
    public async Task A_reply_that_does_not_match_its_request_is_reported_and_closes_the_connection()
    {
        var (client, sink) = await ConnectedAsync();
        await client.SendAsync(Get(1, "/a"));
        await Session.ExpectMsgAsync<ClientRequests>();
        sink.Deliver([new ClientOutput(1, 1, DoneReply.Instance)]);
        await client.Ended;
        Assert.IsType<InvalidOperationException>(client.Fault);
    }

    [Fact]
    public async Task A_connection_ends_only_after_its_writer_has_stopped()
    {
        SlowOutput? output = null;
        var client = new TestClient(Registry.Ref, output: pipe => output = new SlowOutput(pipe));
        await client.SendAsync(Frame.Connect());
        var sink = (await Registry.ExpectMsgAsync<AttachClient>()).Sink;
        // The session's thread is still flushing the response when the client disconnects.
        var answering = Task.Run(() => sink.Connected(new Connected(9, Secret, 4000, Session.Ref)));
        await output!.Flushing.Task.WaitAsync(TestClient.Patience);
        client.Hang();
        await Session.ExpectMsgAsync<Detach>();
        await Assert.ThrowsAsync<TimeoutException>(() => client.Running.WaitAsync(TimeSpan.FromMilliseconds(100)));
        output.Release.Set();
        await answering.WaitAsync(TestClient.Patience);
        await client.Ended;
    }

    /// <summary>Blocks flushes until it is released.</summary>
    private sealed class SlowOutput(PipeWriter pipe) : PipeWriter
    {
        public TaskCompletionSource Flushing { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ManualResetEventSlim Release { get; } = new();

        public bool IsCompleted { get; private set; }

        public override void Advance(int bytes) => pipe.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => pipe.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => pipe.GetSpan(sizeHint);

        public override void CancelPendingFlush() => pipe.CancelPendingFlush();

        public override void Complete(Exception? exception = null)
        {
            IsCompleted = true;
            pipe.Complete(exception);
        }

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
        {
            Flushing.TrySetResult();
            Release.Wait(TestClient.Patience, cancellationToken);
            Assert.False(IsCompleted);
            return pipe.FlushAsync(cancellationToken);
        }
    }
}
