using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

public class ProposerTests
{
    private const long Session = 0x100000000000001;
    private static readonly byte[] Secret = [.. Enumerable.Range(1, 16).Select(i => (byte)i)];

    private readonly Proposer proposer = new(ZnodeTree.Empty, epoch: 4);
    private Reply? answer;

    [Fact]
    public void Transactions_of_an_epoch_count_from_one()
    {
        Assert.Equal(WriteOutcome.SessionOpened, Open());
        Assert.Equal(WriteOutcome.Transaction, Judge(1, new Create("/a", [], Acl.Open)));

        var batch = proposer.TakeBatch(out _);

        Assert.Equal((Zxid.Of(4, 1), Zxid.Of(4, 2)), (batch.FirstZxid, batch.LastZxid));
        Assert.Equal(batch.LastZxid, proposer.Last);
        Assert.False(proposer.HasBatch);
    }

    [Fact]
    public void A_write_is_judged_against_what_was_proposed_before_it()
    {
        Open();
        Judge(1, new Create("/a", [], Acl.Open));

        Assert.Equal(WriteOutcome.Answered, Judge(1, new Create("/a", [], Acl.Open)));
        Assert.Equal(ZabError.NodeExists, Assert.IsType<ErrorReply>(answer).Error);
        Assert.Equal(Zxid.Of(4, 2), proposer.Last);
    }

    [Theory]
    [InlineData(1_000, true)]
    [InlineData(1_100, false)]
    public void A_transaction_that_is_too_long_gets_no_zxid(int bytes, bool made)
    {
        var proposer = new Proposer(ZnodeTree.Empty, epoch: 4, maxBytes: 1_100);
        proposer.Validate(new OriginWrite(1, Session, 7, new OpenSession(Session, Secret, 4000)), 1000, out _);

        foreach (var request in new WriteRequest[]
        {
            new Create("/a", new byte[bytes], Acl.Open),
            new Create("/b", [], [new Acl(Permissions.All, "digest", new string('u', bytes / 2) + ':' + new string('p', bytes / 2))]),
        })
        {
            Assert.Equal(
                made ? WriteOutcome.Transaction : WriteOutcome.Answered,
                proposer.Validate(new OriginWrite(1, Session, 7, request), 1000, out answer));
            Assert.Equal(made ? null : ZabError.MarshallingError, (answer as ErrorReply)?.Error);
        }

        Assert.Equal(Zxid.Of(4, made ? 3u : 1u), proposer.Last);
        Assert.Equal(proposer.Last, proposer.TakeBatch(out _).LastZxid);
    }

    [Fact]
    public void A_head_that_is_renewed_holds_what_was_proposed()
    {
        Open();
        Judge(1, new Create("/a", [], Acl.Open));
        var committed = ZnodeTree.Empty.Edit();
        foreach (var txn in TxnCodec.Decode(proposer.TakeBatch(out _)))
            committed.Apply(txn);
        Judge(1, new Create("/b", [], Acl.Open));
        Judge(1, new SetData("/a", [1], 0));
        var since = proposer.TakeBatch(out _);

        Assert.Throws<InvariantViolatedException>(() => proposer.Renew(committed.Commit(), []));
        proposer.Renew(committed.Commit(), [since]);

        foreach (var refused in new WriteRequest[] { new Create("/b", [], Acl.Open), new SetData("/a", [], 0) })
            Assert.Equal(WriteOutcome.Answered, Judge(1, refused));
        Assert.Equal(WriteOutcome.Transaction, Judge(1, new Delete("/b")));
        Assert.Equal(Zxid.Of(4, 5), proposer.Last);
        Assert.Throws<InvariantViolatedException>(() => proposer.Renew(committed.Commit(), [since]));
    }

    [Fact]
    public void A_session_that_is_not_open_is_expired()
    {
        Assert.Equal(WriteOutcome.Answered, Judge(1, new Delete("/a")));
        Assert.Equal(ZabError.SessionExpired, Assert.IsType<ErrorReply>(answer).Error);
    }

    [Fact]
    public void A_write_from_a_server_that_the_session_has_left_is_refused()
    {
        Open();

        Assert.Equal(WriteOutcome.Answered, Judge(2, new Delete("/a")));
        Assert.Equal(ZabError.SessionMoved, Assert.IsType<ErrorReply>(answer).Error);

        Assert.Equal(WriteOutcome.SessionAttached, Judge(2, new ReattachSession(Session, Secret, 4000)));
        Assert.Equal(new SessionReply(Session, Secret, 4000), answer);
        Judge(2, new Delete("/a"));
        Assert.Equal(ZabError.NoNode, Assert.IsType<ErrorReply>(answer).Error);
        Judge(1, new Delete("/a"));
        Assert.Equal(ZabError.SessionMoved, Assert.IsType<ErrorReply>(answer).Error);
    }

    /// <summary>A server stood still, and then has the client's last requests and its attempt to come back, in any order.</summary>
    [Fact]
    public void A_write_of_a_connection_that_the_session_has_left_is_refused_also_when_the_session_is_back_at_that_server()
    {
        Open();
        Assert.Equal(WriteOutcome.SessionAttached, Judge(2, new ReattachSession(Session, Secret, 4000)));
        Assert.Equal(
            WriteOutcome.SessionAttached,
            proposer.Validate(new OriginWrite(1, Session, 8L << 32, new ReattachSession(Session, Secret, 4000)), 0, out answer));

        Assert.Equal(WriteOutcome.Answered, Judge(1, new Create("/late", [], Acl.Open)));
        Assert.Equal(ZabError.SessionMoved, Assert.IsType<ErrorReply>(answer).Error);
        Assert.Equal(
            WriteOutcome.Transaction,
            proposer.Validate(new OriginWrite(1, Session, (8L << 32) + 1, new Create("/now", [], Acl.Open)), 0, out answer));
    }

    [Fact]
    public void After_an_election_the_first_server_that_speaks_for_a_session_owns_it()
    {
        var head = ZnodeTree.Empty.Edit();
        head.Apply(new LoggedTxn(new TxnHeader(Zxid.Of(3, 1), 0, Session, 1), new OpenSessionTxn(Secret, 4000)));
        var later = new Proposer(head.Commit(), epoch: 5);

        Assert.Equal(WriteOutcome.Transaction, later.Validate(
            new OriginWrite(3, Session, 1, new Create("/a", [], Acl.Open)), 0, out _));
        Assert.Equal(WriteOutcome.Answered, later.Validate(new OriginWrite(2, Session, 2, new Delete("/a")), 0, out answer));
        Assert.Equal(ZabError.SessionMoved, Assert.IsType<ErrorReply>(answer).Error);
    }

    [Theory]
    [InlineData(40_000)]
    [InlineData(2_000)]
    public void Another_timeout_is_in_history_for_the_next_leader(int timeoutMs)
    {
        Open();
        Judge(1, new Create("/mine", [], Acl.Open, CreateMode.Ephemeral));

        Assert.Equal(WriteOutcome.SessionAttached, Judge(2, new ReattachSession(Session, Secret, timeoutMs)));
        Assert.Null(answer); // the transaction has one

        var history = ZnodeTree.Empty.Edit();
        Reply? reply = null;
        foreach (var txn in TxnCodec.Decode(proposer.TakeBatch(out _)))
            reply = history.Apply(txn);
        Assert.Equal(timeoutMs, Assert.IsType<SessionReply>(reply).TimeoutMs);
        var tree = history.Commit();
        Assert.True(tree.TryGetSession(Session, out var session));
        Assert.Equal(timeoutMs, session.TimeoutMs);
        Assert.Equal(["/mine"], tree.EphemeralsOf(Session));
    }

    [Fact]
    public void Reattachment_needs_the_secret()
    {
        Open();

        Assert.Equal(WriteOutcome.Answered, Judge(2, new ReattachSession(Session, new byte[16], 5000)));
        Assert.Equal(ZabError.SessionExpired, Assert.IsType<ErrorReply>(answer).Error);
        Assert.Equal(WriteOutcome.Answered, Judge(2, new ReattachSession(Session, [], 5000)));
        Assert.Equal(WriteOutcome.Transaction, Judge(1, new Create("/a", [], Acl.Open)));
    }

    [Fact]
    public void After_its_close_a_session_is_expired()
    {
        Open();

        Assert.Equal(WriteOutcome.SessionClosed, Judge(1, new CloseSession()));
        Assert.Equal(WriteOutcome.Answered, Judge(1, new Create("/a", [], Acl.Open)));
        Assert.Equal(ZabError.SessionExpired, Assert.IsType<ErrorReply>(answer).Error);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(0)]
    public void A_session_with_more_ephemerals_than_a_transaction_may_name_is_closed_by_several(long request)
    {
        const int longest = 1_100;
        var proposer = new Proposer(ZnodeTree.Empty, epoch: 4, maxClosingBytes: longest);
        WriteOutcome Judge(WriteRequest operation, long number) =>
            proposer.Validate(new OriginWrite(1, Session, number, operation), 0, out answer);
        Judge(new OpenSession(Session, Secret, 4000), 1);
        for (var i = 0; i < 8; i++)
            Judge(new Create($"/{i}{new string('e', 400)}", [], Acl.Open, CreateMode.Ephemeral), 1);
        var tree = ZnodeTree.Empty.Edit();
        Apply();

        while (Judge(new CloseSession(), request) == WriteOutcome.SessionClosing)
            Assert.InRange(Apply(), 1, longest + 100);

        Assert.InRange(Apply(), 1, longest + 100);
        Assert.False(tree.TryGetSession(Session, out _));
        Assert.Equal(ZnodeTree.Empty.Count, tree.Commit().Count);

        int Apply()
        {
            var batch = proposer.TakeBatch(out _);
            foreach (var txn in TxnCodec.Decode(batch))
                tree.ApplyUnanswered(txn);
            return batch.Bytes.Length;
        }
    }

    [Fact]
    public void The_ensemble_may_close_any_session_and_only_once()
    {
        Open();

        Assert.Equal(WriteOutcome.SessionClosed, Expire());
        Assert.Equal(WriteOutcome.Dropped, Expire());

        WriteOutcome Expire() => proposer.Validate(new OriginWrite(2, Session, 0, new CloseSession()), 0, out answer);
    }

    [Fact]
    public void A_local_session_writes_on_its_server_s_word_and_owns_nothing()
    {
        Assert.Equal(WriteOutcome.Transaction, Local(new Create("/a", [], Acl.Open)));
        Assert.Equal(WriteOutcome.ToBeConfirmed, Local(new Sync("/")));
        Assert.Equal(WriteOutcome.Answered, Local(new Create("/e", [], Acl.Open, CreateMode.Ephemeral)));
        Assert.Equal(ZabError.EphemeralOnLocalSession, Assert.IsType<ErrorReply>(answer).Error);
        Assert.Equal(WriteOutcome.Answered, Local(new Multi(
            [new Create("/b", [], Acl.Open), new Create("/e", [], Acl.Open, CreateMode.EphemeralSequential)])));
        var multi = Assert.IsType<MultiReply>(answer);
        Assert.Equal(
            [ZabError.Ok, ZabError.EphemeralOnLocalSession], multi.Results.Select(result => ((ErrorReply)result).Error));
        Assert.Equal(ZabError.EphemeralOnLocalSession, multi.Error);
        Local(new Multi([new Delete("/none"), new Create("/e", [], Acl.Open, CreateMode.Ephemeral)]));
        Assert.Equal(ZabError.NoNode, Assert.IsType<MultiReply>(answer).Error);
        Assert.Equal(WriteOutcome.Answered, Judge(1, new Delete("/a")));
        Assert.Equal(ZabError.SessionExpired, Assert.IsType<ErrorReply>(answer).Error);

        WriteOutcome Local(WriteRequest request) =>
            proposer.Validate(new OriginWrite(1, Session, 7, request, Local: true), 0, out answer);
    }

    [Fact]
    public void An_upgraded_session_owns_what_it_makes_next_and_belongs_to_the_server_that_upgraded_it()
    {
        Assert.Equal(WriteOutcome.SessionOpened, proposer.Validate(
            new OriginWrite(2, Session, 0, new OpenSession(Session, Secret, 4000)), 0, out answer));
        Assert.Equal(WriteOutcome.Transaction, Judge(2, new Create("/e", [], Acl.Open, CreateMode.Ephemeral)));
        Assert.Equal(WriteOutcome.Answered, Judge(1, new Delete("/e")));
        Assert.Equal(ZabError.SessionMoved, Assert.IsType<ErrorReply>(answer).Error);
        Assert.Equal(WriteOutcome.SessionAttached, Judge(3, new ReattachSession(Session, Secret, 4000)));
    }

    [Fact]
    public void A_sync_waits_for_the_quorum()
    {
        Open();

        Assert.Equal(WriteOutcome.ToBeConfirmed, Judge(1, new Sync("/x")));
        Assert.Equal(new SyncReply("/x"), answer);
    }

    private WriteOutcome Open() => Judge(1, new OpenSession(Session, Secret, 4000));

    private WriteOutcome Judge(int origin, WriteRequest request) =>
        proposer.Validate(new OriginWrite(origin, Session, 7, request), 1000, out answer);
}
