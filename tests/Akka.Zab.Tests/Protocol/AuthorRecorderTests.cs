using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Protocol;

/// <summary>Which authors the leader records.</summary>
public class AuthorRecorderTests
{
    private const long Session = 5;

    private static readonly Identities Anonymous = ClientAddress.Identify("10.0.0.1:5000");

    [Fact]
    public void An_author_has_the_address_and_the_names_of_all_logins()
    {
        var who = ClientIdentities.Of("[::ffff:10.0.0.1]:5000", "CN=app", "").With(new Identity("sasl", "bob"));
        who = ClientIdentities.With(who, "root:secret"u8, DigestId.Of("root:secret"u8));

        Assert.Equal(["x509:CN=app", "sasl:bob", "digest:root", "super"], Record(who)[0]!.Identities);
        Assert.Equal("10.0.0.1", Record(who)[0]!.Address);
        Assert.DoesNotContain("super", Record(new AuthorRecorder(hidesSuper: true), who)[0]!.Identities);
    }

    [Theory]
    [InlineData("alice:hunter2", "digest:alice")]
    [InlineData("alice:hunter2:more", "digest:alice")]
    [InlineData("hunter2", "digest:")]
    [InlineData("h\u00FCnter2", "digest:")]
    public void Neither_a_password_nor_its_hash_is_recorded(string credentials, string recorded) => Assert.Equal(
        new TxnAuthor("10.0.0.1", [recorded]), Record(ClientIdentities.With(Anonymous, Encoding.Latin1.GetBytes(credentials), ""))[0]);

    [Fact]
    public void More_clients_than_the_cache_holds_keep_their_names()
    {
        var recorder = new AuthorRecorder(hidesSuper: false);
        string[] names = [.. Enumerable.Range(0, 40_000).Select(i => $"user-{i % 20_000}")];

        var authors = Record(recorder, [.. names.Select(name => Anonymous.With(new Identity("sasl", name)))]);

        Assert.Equal(names, authors.Select(author => author!.Identities[0]["sasl:".Length..]));
    }

    [Fact]
    public void Forwarded_writes_of_known_clients_allocate_only_the_array_of_the_batch()
    {
        var recorder = new AuthorRecorder(hidesSuper: false);
        Identities[] Forwarded() => [.. Enumerable.Range(0, 1000).Select(i => ClientAddress.Identify($"10.0.0.{i % 10}:1"))];
        Record(recorder, Forwarded());
        var writes = Forwarded();

        var before = GC.GetAllocatedBytesForCurrentThread();
        foreach (var who in writes)
            recorder.Add(who);
        var bytes = recorder.Finish()!;

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, bytes.Length, bytes.Length + 32);
        Assert.InRange(bytes.Length, 2000, 2200);
    }

    [Fact]
    public void Each_transaction_has_its_client_and_those_of_the_ensemble_have_none()
    {
        var proposer = new Proposer(ZnodeTree.Empty, epoch: 4) { Authors = new AuthorRecorder(hidesSuper: false) };
        var alice = ClientIdentities.With(Anonymous, "alice:hunter2"u8, "");
        void Ask(long session, long request, WriteRequest write, Identities? who) =>
            proposer.Validate(new OriginWrite(1, session, request, write, who), 1000, out _);

        Ask(Session, 1, new OpenSession(Session, new byte[16], 4000), Anonymous);
        Ask(Session, 2, new Delete("/refused"), Anonymous);
        Ask(Session, 3, new Create("/a", [], Acl.Open), alice);
        Ask(Session, 0, new CloseSession(), null);
        var counted = proposer.BatchBytes;
        var batch = proposer.TakeBatch(out _);
        proposer.Reconfigure(new OriginWrite(1, Session, 4, new Reconfigure(null, "3", null, -1), alice), 1000, []);
        var reconfig = proposer.TakeBatch(out _);
        proposer.Readmit(1000, 1, 1);

        var named = new TxnAuthor("10.0.0.1", ["digest:alice"]);
        Assert.Equal([new TxnAuthor("10.0.0.1", []), named, null], AuthorCodec.Decode(batch).AsEnumerable());
        Assert.InRange(counted, batch.Size - 16, batch.Size + 16);
        Assert.Equal(named, Assert.Single(AuthorCodec.Decode(reconfig)));
        Assert.Null(proposer.TakeBatch(out _).Authors);
    }

    private static TxnAuthor?[] Record(Identities who) => Record(new AuthorRecorder(hidesSuper: false), who);

    private static TxnAuthor?[] Record(AuthorRecorder recorder, params Identities[] writes)
    {
        foreach (var who in writes)
            recorder.Add(who);
        return AuthorCodec.Decode(new TxnBatch(1, writes.Length, []) { Authors = recorder.Finish() });
    }
}
