using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Configs;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.Tests.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Sessions;

/// <summary>A real replica and session through an election, both on the test's thread. The test plays the peer.</summary>
public class HeldConnectionTests : ActorTest
{
    private const long SessionId = 5;
    private const int Connection = 7;

    private readonly Sink _client = new();
    private readonly TestProbe _peer;
    private readonly IActorRef _replica;
    private readonly VirtualTime _time;
    private IActorRef _session = ActorRefs.Nobody;
    private long _zxid = 1L << 32;
    private int _period;
    private int _xid;

    public HeldConnectionTests()
        : base(TestConfigs.TestSchedulerConfig)
    {
        (_peer, _time) = (CreateTestProbe(), new VirtualTime(Sys));
        _replica = Here(ReplicaActor.Props());
        Commit(0, new CreateTxn("/a", [], Acl.Open, 0, 1));
    }

    [Fact]
    public void Nothing_is_answered_or_submitted_until_the_writes_in_flight_are_settled()
    {
        Open();
        Send(new GetData("/a", Watch: true));
        Assert.True(_client.ReadsDirectly);
        _client.Outputs.Clear();

        Suspend();
        Send(new Ping(), new GetData("/a"), Set(1));
        Commit(0, new SetDataTxn("/a", [9], 1));
        Serve(settledAt: _zxid + 1);
        Assert.Empty(_client.Outputs);
        Assert.False(_client.ReadsDirectly || _peer.HasMessages);

        Commit(0, new SetDataTxn("/a", [9], 2));

        Assert.Equal([typeof(DoneReply), typeof(DataReply), typeof(WatchEvent)], _client.Outputs.Select(one => one.Content.GetType()));
        Assert.Equal(1, _peer.ExpectMsg<SubmitWrites>().Period);
        Assert.True(_client.ReadsDirectly);
        Assert.Null(_client.End);
    }

    [Fact]
    public void A_committed_write_is_answered_and_the_others_are_submitted_again_in_order()
    {
        Open();
        Send(Set(1), new GetData("/a"), Set(2));
        var first = _peer.ExpectMsg<SubmitWrites>().Writes;
        Suspend();
        Send(Set(3));

        Commit(first[0].RequestId, new SetDataTxn("/a", [1], 1));
        Serve();

        Assert.Equal([1], Assert.IsType<DataReply>(_client.Outputs[1].Content).Data!);
        var again = _peer.ExpectMsg<SubmitWrites>().Writes;
        Assert.Equal(first[1], again[0]);
        Assert.Equal([2, 3], again.Select(write => ((SetData)write.Operation).Data![0]));
    }

    [Fact]
    public void A_write_is_submitted_again_after_each_election_until_it_is_answered()
    {
        Open();
        Send(Set(1));
        var write = Assert.Single(_peer.ExpectMsg<SubmitWrites>().Writes);

        for (var election = 1; election <= 2; election++)
        {
            Suspend();
            Serve();
            _peer.ExpectMsg<SubmitWrites>(again => again.Period == election && again.Writes.Single() == write);
        }
        Commit(write.RequestId, new SetDataTxn("/a", [1], 1));
        Suspend();
        Serve();

        Assert.False(_peer.HasMessages);
        Assert.Single(_client.Outputs);
    }

    [Fact]
    public void A_refusal_that_was_lost_before_a_committed_write_closes_the_connection()
    {
        Open();
        Send(Set(1), Set(2), Set(3), Set(4));
        var writes = _peer.ExpectMsg<SubmitWrites>().Writes;
        Suspend();

        Commit(writes[0].RequestId, new SetDataTxn("/a", [1], 1));
        Commit(writes[2].RequestId, new SetDataTxn("/a", [3], 2));
        Serve();

        Assert.Equal(1, Assert.Single(_client.Outputs).Xid);
        Assert.Equal(DisconnectReason.NotServing, _client.End);
        Assert.False(_peer.HasMessages);
    }

    [Fact]
    public void A_refusal_that_waits_for_an_uncommitted_transaction_is_discarded()
    {
        Open();
        Send(Set(1));
        var write = Assert.Single(_peer.ExpectMsg<SubmitWrites>().Writes);
        _replica.Tell(new DeliverAnswers([new Answer(SessionId, write.RequestId, _zxid + 1, new ErrorReply(ZabError.NoNode))]));

        Suspend();
        Commit(0, new SetDataTxn("/a", [9], 1));
        Serve();

        Assert.Empty(_client.Outputs);
        Assert.Equal(write, Assert.Single(_peer.ExpectMsg<SubmitWrites>().Writes));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_connection_whose_session_has_moved_is_not_resumed(bool movedBeforeElection)
    {
        Open();
        Send(Set(1));
        _peer.ExpectMsg<SubmitWrites>();

        if (!movedBeforeElection) Suspend();
        Commit(RequestIds.Of(Connection + 1, 1), new OpenSessionTxn([], 4000));
        if (movedBeforeElection) Suspend();
        Serve();

        Assert.Equal(DisconnectReason.SessionMoved, _client.End);
        Assert.False(_peer.HasMessages);
    }

    [Theory]
    [InlineData(4000, 800)]
    [InlineData(40_000, 2000)]
    public void A_connection_is_held_for_the_setting_or_a_fifth_of_its_timeout(int timeoutMs, int holdMs)
    {
        Open(timeoutMs);
        // The timer of an earlier hold must not end this one.
        Suspend();
        Serve();
        _time.Advance(TimeSpan.FromMilliseconds(100));
        Suspend();
        Send(new Ping());

        _time.Advance(TimeSpan.FromMilliseconds(holdMs - 2));
        Assert.Null(_client.End);
        _time.Advance(TimeSpan.FromMilliseconds(3));

        Assert.Equal(DisconnectReason.NotServing, _client.End);
        Assert.Empty(_client.Outputs);
    }

    [Theory]
    [InlineData("snapshot")]
    [InlineData("leader without hold")]
    [InlineData("read-only mode")]
    public void A_held_connection_is_closed_if_it_cannot_be_resumed(string cause)
    {
        Open();
        Suspend();
        Send(new Ping());

        _replica.Tell(cause == "snapshot" ? new ResetReplica(ZnodeTree.Empty) : new ClientsServed(Serving: cause == "leader without hold"));

        Assert.Equal(DisconnectReason.NotServing, _client.End);
        Assert.Empty(_client.Outputs);
    }

    [Fact]
    public void A_close_in_flight_is_answered_before_the_connection_ends()
    {
        Open();
        Send(new CloseSession());
        var close = Assert.Single(_peer.ExpectMsg<SubmitWrites>().Writes);
        Suspend();
        Commit(close.RequestId, new CloseSessionTxn([]));
        Assert.Null(_client.End);

        Serve();

        Assert.Single(_client.Outputs);
        Assert.Equal(DisconnectReason.Closed, _client.End);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_upgrade_of_a_local_session_is_submitted_again_unless_it_was_committed(bool isCommitted)
    {
        Start(Admission.OpenLocal);
        Send(new Create("/e", [], Acl.Open, CreateMode.Ephemeral));
        var writes = _peer.ExpectMsg<SubmitWrites>().Writes;
        Assert.IsType<OpenSession>(writes[0].Operation);
        Suspend();

        if (isCommitted) Commit(0, new OpenSessionTxn([], 4000));
        Serve();

        Assert.Equal(writes[(isCommitted ? 1 : 0)..], _peer.ExpectMsg<SubmitWrites>().Writes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_session_that_is_not_open_yet_is_refused(bool isAttached)
    {
        if (!isAttached) Suspend();
        Start(Admission.Open);
        if (isAttached) Suspend();

        Assert.Equal(DisconnectReason.NotServing, _client.End);
    }

    [Fact]
    public void A_client_that_is_ahead_of_the_replica_but_not_of_the_history_waits()
    {
        Start(Admission.OpenLocal, seen: _zxid + 1);
        _peer.ExpectMsg<GetPeerStatus>();
        _session.Tell(RegistryTestKit.StatusAt(committed: _zxid, proposed: _zxid + 1));
        Assert.False(_client.IsConnected);

        Commit(0, new SetDataTxn("/a", [9], 1));

        Assert.True(_client.IsConnected);
    }

    private static SetData Set(byte value) => new("/a", [value]);

    private IActorRef Here(Props props) => ActorOfAsTestActorRef<ActorBase>(props, TestActor);

    private void Start(Admission how, int timeoutMs = 4000, long seen = 0) => _session = Here(SessionActor.Props(
        new(1, 2000, 4000, 40_000) { HoldMs = 2000, LocalSessionsUpgrade = true }, TestServices.Sessions(_time.Clock),
        new SessionNeighbours(_peer, _replica), new Connect(0, [], timeoutMs, seen), _client, Connection,
        new SessionOpening(how, SessionId, []), Identities.None));

    private void Open(int timeoutMs = 4000)
    {
        Start(Admission.Open, timeoutMs);
        Commit(Assert.Single(_peer.ExpectMsg<SubmitWrites>().Writes).RequestId, new OpenSessionTxn([], timeoutMs));
        Assert.True(_client.IsConnected);
    }

    private void Suspend() => _replica.Tell(new ClientsServed(Serving: false) { Holds = true, Period = ++_period });

    private void Serve(long? settledAt = null) =>
        _replica.Tell(new ClientsServed(Serving: true) { Period = _period, ResumesAt = settledAt ?? _zxid });

    private void Send(params Request[] requests) =>
        _session.Tell(new ClientRequests([.. requests.Select(request => new NumberedRequest(++_xid, request))]));

    private void Commit(long requestId, Txn txn)
    {
        var encoder = new BatchEncoder();
        encoder.Add(new LoggedTxn(new TxnHeader(++_zxid, 0, SessionId, requestId), txn));
        _replica.Tell(new CommitBatches([encoder.Finish()]));
    }

    private sealed class Sink : IClientSink
    {
        private DirectReads? _reads;

        public List<ClientOutput> Outputs { get; } = [];

        public bool IsConnected { get; private set; }

        public DisconnectReason? End { get; private set; }

        public bool ReadsDirectly => _reads!.TryBegin(out _);

        public void Offer(DirectReads reads) => _reads = reads;

        public void Connected(Connected connected) => IsConnected = true;

        public void Deliver(ClientOutput[] outputs) => Outputs.AddRange(outputs);

        public void Refused(DisconnectReason reason) => End = reason;

        public void Disconnected(DisconnectReason reason) => End = reason;
    }
}
