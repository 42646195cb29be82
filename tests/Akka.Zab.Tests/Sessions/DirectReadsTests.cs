using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Configs;
using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Sessions;
using Akka.Zab.Tests.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Sessions;

/// <summary>
/// When a real replica and session, both on the test's thread, allow a connection to read the tree directly.
/// </summary>
public class DirectReadsTests : ActorTest
{
    private const long SessionId = 5;
    private readonly Connection _connection = new();
    private readonly IActorRef _replica;
    private IActorRef _session = ActorRefs.Nobody;
    private long _zxid = 1L << 32;

    public DirectReadsTests()
        : base(TestConfigs.TestSchedulerConfig)
    {
        _replica = Here(ReplicaActor.Props());
        Commit(new CreateTxn("/a", [], Acl.Open, 0, 1));
    }

    private VirtualTime Time => field ??= new VirtualTime(Sys);

    [Fact]
    public void No_tree_is_published_until_the_connection_has_its_events()
    {
        Connect();
        Send(new GetData("/a", Watch: true));
        Assert.Equal(_zxid, _connection.PublishedZxid);

        Commit(new SetDataTxn("/a", [1], 1));

        Assert.IsType<WatchEvent>(_connection.Last.Content);
        Assert.Null(_connection.ShownAtLast);
        Assert.Equal(_zxid, _connection.PublishedZxid);
    }

    [Fact]
    public void A_read_only_client_goes_through_its_session_often_enough_to_keep_it_alive()
    {
        Connect();
        Send(new Ping());

        Time.Advance(TimeSpan.FromMilliseconds(198));
        Assert.NotNull(_connection.PublishedZxid);
        Time.Advance(TimeSpan.FromMilliseconds(3));
        Assert.Null(_connection.PublishedZxid);
        Send(new GetData("/a"));
        Assert.NotNull(_connection.PublishedZxid);
    }

    [Fact]
    public void Session_replies_have_no_earlier_zxid_than_a_direct_read()
    {
        Connect();
        Send(new Ping());
        Commit(new SetDataTxn("/a", [1], 1));
        Assert.Equal(_zxid, _connection.PublishedZxid);

        Send(new Ping());

        Assert.Equal(_zxid, _connection.Last.Zxid);
    }

    [Fact]
    public void A_required_login_enables_direct_reads_from_its_reply_on()
    {
        Commit(new SetAclTxn("/a", [new Acl(Permissions.Read, "digest", DigestId.Of("bob:x"u8.ToArray()))], 1));
        Connect("digest");
        Send(new AddAuth("ip", []));
        Assert.Null(_connection.PublishedZxid);

        Send(new AddAuth("digest", "bob:x"u8.ToArray()));

        Assert.NotNull(_connection.ShownAtLast);
        Assert.True(_connection.Reads.TryBegin(out var view) && view.TryRead("/a"u8, out _));
    }

    [Theory]
    [InlineData("expired")]
    [InlineData("moved")]
    [InlineData("refused")]
    [InlineData("not serving")]
    public void Direct_reads_stop_when_the_session_ends(string end)
    {
        Connect();
        Send(new Ping());
        Assert.NotNull(_connection.PublishedZxid);

        if (end == "expired") Commit(new CloseSessionTxn([]));
        else if (end == "moved") _session.Tell(new ReleaseClient(DisconnectReason.SessionMoved));
        else if (end == "refused") Send(new AddAuth("unknown", []));
        else _replica.Tell(new ClientsServed(Serving: false));
        _replica.Tell(new ClientsServed(Serving: true));

        Assert.Null(_connection.PublishedZxid);
    }

    // Akka.NET starts a top-level actor later, on another thread; a TestActorRef starts it immediately.
    private IActorRef Here(Props props) => ActorOfAsTestActorRef<ActorBase>(props, TestActor);

    private void Connect(params string[] required) => _session = Here(SessionActor.Props(
        ProbeSettings.Sessions with { RequiredSchemes = required }, TestServices.Sessions(Time.Clock),
        new SessionNeighbours(TestActor, _replica), new Connect(0, [], 4000, 0), _connection, 7,
        new SessionOpening(Admission.OpenLocal, SessionId, []), Identities.None));

    private void Send(Request request) => _session.Tell(new ClientRequests([new NumberedRequest(1, request)]));

    private void Commit(Txn txn)
    {
        var encoder = new BatchEncoder();
        encoder.Add(new LoggedTxn(new TxnHeader(++_zxid, 0, SessionId, 0), txn));
        _replica.Tell(new CommitBatches([encoder.Finish()]));
    }

    private sealed class Connection : IClientSink
    {
        public DirectReads Reads { get; private set; } = null!;

        /// <summary>The zxid of the tree that may be read now.</summary>
        public long? PublishedZxid => Reads.TryBegin(out var view) ? view.Tree.LastZxid : null;

        public ClientOutput Last { get; private set; }

        public long? ShownAtLast { get; private set; }

        public void Offer(DirectReads reads) => Reads = reads;

        public void Deliver(ClientOutput[] outputs) => (Last, ShownAtLast) = (outputs[^1], PublishedZxid);

        public void Refused(DisconnectReason reason) => Assert.Fail($"{reason}");

        public void Connected(Connected connected)
        {
        }

        public void Disconnected(DisconnectReason reason)
        {
        }
    }
}
