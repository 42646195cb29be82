using System.IO.Pipelines;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.ZooKeeper.Connections;

namespace Akka.Zab.ZooKeeper.Tests.Connections;

/// <summary>An exception on a timer, the thread pool or a lane closes one connection, and not the process.</summary>
public sealed class ConnectionFaultTests : ConnectionTestKit
{
    [Theory]
    [InlineData("timer")]
    [InlineData("pool")]
    public async Task A_fault_in_a_callback_is_reported_and_ends_its_connection(string thread)
    {
        var timeout = thread == "timer" ? TimeSpan.FromMilliseconds(1) : TimeSpan.FromHours(1);
        var client = new TestClient(
            Registry.Ref, new ConnectionLimits(HandshakeTimeout: timeout), reader: input => new FaultyReader(input));

        if (thread == "pool") client.Connection.Abort();

        await client.Ended;
        await Poll.UntilAsync(() => client.Fault is NotSupportedException, TestClient.Patience);
    }

    [Fact]
    public async Task A_fault_on_the_lane_does_not_affect_the_next_connection()
    {
        var lane = new SlowLane("manual", maxThreads: 0);
        var services = new PortServices { ReplyLane = lane };
        var (faulty, faultySink) = await ConnectedAsync(services: services);
        var (other, otherSink) = await ConnectedAsync(services: services);
        await faulty.SendAsync(Frame.Request(1, 2).String("/a").Int(-1).WithLength(), Get(2, "/a"));
        await other.SendAsync(Get(2, "/a"));
        for (var i = 0; i < 2; i++) await Session.ExpectMsgAsync<ClientRequests>();
        var longReply = new ClientOutput(2, 1, new DataReply(new byte[100_000], default));
        lane.Add(() => { });

        // A delete cannot be answered with data.
        faultySink.Deliver([new ClientOutput(1, 1, new DataReply([], default)), longReply]);
        otherSink.Deliver([longReply]);
        for (var i = 0; i < 3; i++) Assert.True(lane.RunNext());

        await faulty.Ended;
        Assert.NotNull(faulty.Fault);
        Assert.Equal(100_092, (await other.ReceiveAsync())!.Length);
    }

    private sealed class FaultyReader(PipeReader inner) : PipeReader
    {
        public override void CancelPendingRead()
        {
            inner.CancelPendingRead();
            throw new NotSupportedException();
        }

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            inner.ReadAsync(cancellationToken);

        public override bool TryRead(out ReadResult result) => inner.TryRead(out result);

        public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) =>
            inner.AdvanceTo(consumed, examined);

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }
}
