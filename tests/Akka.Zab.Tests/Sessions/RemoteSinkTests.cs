using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Sessions;

namespace Akka.Zab.Tests.Sessions;

public sealed class RemoteSinkTests : ActorTest
{
    private readonly SlowLane _lane = new("manual", maxThreads: 0);
    private readonly ClientLink _link;
    private readonly CertifiedSink _sink;
    private readonly OutputBudget _budget = new(32 << 20);
    private readonly TaskCompletionSource _dropped = new();
    private bool _isSamePeer = true;

    public RemoteSinkTests()
    {
        _link = new ClientLink(1, ClientMessageRegistry.For(Sys), 1 << 20, 1 << 20);
        var remote = new RemoteSink(TestActor, ActorRefs.Nobody, _link, 1 << 20) { Lane = _lane };
        _sink = new CertifiedSink(remote, () => _isSamePeer);
        _sink.Offer(new OutputBudget.Account(_budget, _dropped.SetResult));
        _sink.Connected(new Connected(1, [], 5000, ActorRefs.Nobody) { Window = 150_000 });
        ExpectMsg<Connected>();
    }

    [Fact]
    public void Replies_beyond_the_window_wait_until_the_client_confirms_earlier_ones()
    {
        _sink.Deliver([.. Enumerable.Range(1, 4).Select(xid => Data(xid, 100_000))]);
        GiveTurns();
        Assert.Equal(1, _link.Sent);
        _sink.Admit(new ClientRequests([]) { Link = 1, Number = 1, Taken = 1 }, TestActor);
        GiveTurns();
        Assert.Equal(2, _link.Sent);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void A_client_that_confirms_more_than_was_sent_is_disconnected(long taken, bool isDisconnected)
    {
        _sink.Deliver([Data(1, 10)]);
        var requests = new ClientRequests([]) { Link = 1, Number = 1, Taken = taken };

        var admitted = _sink.Admit(requests, TestActor);

        Assert.Equal<object?>(isDisconnected ? new ReleaseClient(DisconnectReason.ProtocolError) : requests, admitted);
    }

    [Fact]
    public void A_long_reply_and_those_after_it_wait_for_a_turn()
    {
        foreach (var output in (ClientOutput[])[Data(1, 10), Data(2, 100_000), Data(3, 10)]) _sink.Deliver([output]);
        Assert.Equal((1, 1), (_link.Sent, _lane.Count));
        GiveTurns();
        _sink.Deliver([Data(4, 10)]);

        var sent = ReceiveN(3).Cast<ClientOutputs>().SelectMany(message => message.Outputs);
        Assert.Equal([1, 2, 3, 4], sent.Select(output => output.Xid));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void A_waiting_reply_precedes_a_disconnect_unless_another_process_has_the_address(bool isSame, long sent)
    {
        _sink.Deliver([Data(1, 100_000)]);
        _isSamePeer = isSame;
        if (!isSame) GiveTurns();

        _sink.Disconnected(DisconnectReason.NotServing);

        Assert.Equal(sent, _link.Sent);
    }

    [Fact]
    public async Task A_client_that_confirms_nothing_is_dropped_when_its_events_exceed_the_limit_in_bytes()
    {
        for (var i = 0; i < 1000; i++)
            _sink.Deliver([new(-1, 1, new WatchEvent(WatchEventType.NodeCreated, new string('p', 20_000), 1))]);

        await _dropped.Task.WaitAsync(Hang.Limit);
        Assert.Equal(0, _budget.Used);
    }

    [Fact]
    public void Output_counts_only_while_it_waits_for_the_client()
    {
        _sink.Deliver([Data(1, 10)]);
        Assert.Equal(0, _budget.Used);
        _sink.Deliver([Data(2, 200_000)]);
        GiveTurns();
        _sink.Deliver([Data(3, 10)]);
        Assert.NotEqual(0, _budget.Used);

        _sink.Admit(new ClientRequests([]) { Link = 1, Number = 1, Taken = 2 }, TestActor);

        Assert.Equal((3, 0), (_link.Sent, _budget.Used));
    }

    [Theory]
    [InlineData(10, false)]
    [InlineData(100, true)]
    public void A_multi_read_whose_encoding_would_exceed_the_limit_gets_an_error(int reads, bool isRefused)
    {
        var value = new DataReply(new byte[500_000], default);
        var link = new ClientLink(1, ClientMessageRegistry.For(Sys), 1 << 20, 1 << 20);
        var sink = new RemoteSink(TestActor, ActorRefs.Nobody, link, 1 << 20) { Lane = _lane };
        sink.Offer(new OutputBudget.Account(_budget, _dropped.SetResult));

        sink.Deliver([new(1, 1, new MultiReply([.. Enumerable.Repeat(value, reads)]))]);
        sink.TakeTurn();

        Assert.Equal(isRefused, ExpectMsg<ClientOutputs>().Outputs[0].Content is ErrorReply);
    }

    [Fact]
    public void A_close_does_not_send_more_than_the_limit_at_once()
    {
        var read = Data(1, 1 << 20);
        _sink.Deliver([.. Enumerable.Repeat(read, 1000)]);

        _sink.Disconnected(DisconnectReason.Closed);

        Assert.InRange(_link.Sent, 10, 40);
    }

    private static ClientOutput Data(int xid, int length) => new(xid, 1, new DataReply(new byte[length], default));

    private void GiveTurns()
    {
        while (_lane.RunNext()) _sink.TakeTurn();
    }
}
