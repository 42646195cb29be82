using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>The writes that ZooKeeper does not have, each through the codecs for forwarding and for storage.</summary>
public sealed class ExtendedWriteTests
{
    private readonly TreeEdit _tree = ZnodeTree.Empty.Edit();
    private Txn? _last;

    public ExtendedWriteTests() => Run(New("/a"), New("/a/b"), New("/a/b/c"));

    [Theory]
    [InlineData("nothing", ZabError.Ok, ZabError.Ok)]
    [InlineData("data", ZabError.BadVersion, ZabError.BadVersion)]
    [InlineData("acl", ZabError.BadVersion, ZabError.BadVersion)]
    [InlineData("recreated", ZabError.BadVersion, ZabError.BadVersion)]
    [InlineData("child", ZabError.BadVersion, ZabError.Ok)]
    [InlineData("deleted", ZabError.NoNode, ZabError.NoNode)]
    [InlineData("closed", ZabError.NoAuth, ZabError.NoAuth)]
    public void A_stat_check_sees_every_change(string change, ZabError strict, ZabError withoutChildren)
    {
        const string path = "/a/b/c";
        Assert.True(_tree.TryGet(path, out var znode));
        var check = new CheckUnchanged(path, znode.Stat);
        WriteRequest[] writes = change switch
        {
            "data" => [new SetData(path, null)],
            "acl" => [new SetAcl(path, Acl.ReadOnly)],
            "recreated" => [new Delete(path), New(path)],
            "child" => [New($"{path}/d")],
            "deleted" => [new Delete(path)],
            "closed" => [Without(path, Permissions.Read)],
            _ => [],
        };

        Assert.Equal(strict, Run([.. writes, check]));
        Assert.Equal(ZabError.Ok, Run(writes));
        Assert.Equal((strict, withoutChildren), (Run(check), Run(check with { IgnoreChildren = true })));
    }

    [Fact]
    public void Absence_includes_earlier_operations()
    {
        Assert.Equal(ZabError.NodeExists, Run(New("/x"), new CheckAbsent("/x")));
        Assert.Equal(ZabError.Ok, Run(new Delete("/a/b/c"), new CheckAbsent("/a/b/c"), new CheckAbsent("/x/y")));
        Assert.Equal(ZabError.BadArguments, Run(new CheckAbsent("/a/")));
    }

    [Theory]
    [InlineData("/")]
    [InlineData("/a/b/c")]
    public void A_counter_is_only_raised_and_earlier_releases_reach_the_same_tree(string path)
    {
        var earlier = _tree.Commit().Edit();
        Run(new RaiseSequence(path, 2_000_000_000), new RaiseSequence(path, 5));
        var stored = StoredSequence.Expand(((MultiTxn)_last!).Parts);
        earlier.Apply(new LoggedTxn(new TxnHeader(_tree.LastZxid, 0, 1, 1), new MultiTxn(stored)));

        Assert.Equal((_tree.Commit().Digest(), _tree.Footprint), (earlier.Commit().Digest(), earlier.Footprint));
        Send(new Create(ZnodePath.Child(path, "n"), null, Acl.Open, CreateMode.PersistentSequential));
        Assert.EndsWith("/n2000000000", ((CreateTxn)_last).Path);
        Assert.Equal(ZabError.BadArguments, Run(new RaiseSequence(path, -1)));
        Assert.Equal(ZabError.NoAuth, Run(Without(path, Permissions.Admin), new RaiseSequence(path, 1)));
        Assert.Equal(ZabError.NoAuth, Run(Without(path, Permissions.Write), new RaiseVersion(path, 1)));
    }

    [Theory]
    [InlineData("/", Permissions.Delete, ZabError.NoAuth)]
    [InlineData("/a/b", Permissions.Delete, ZabError.NoAuth)]
    [InlineData("/a/b", Permissions.Read, ZabError.NoAuth)]
    [InlineData("/a/b/c", Permissions.All, ZabError.Ok)]
    public void A_subtree_delete_needs_the_permissions_of_every_parent(string path, Permissions lacks, ZabError result)
    {
        Run(Without(path, lacks));

        Assert.Equal(result, Send(new DeleteTree("/a")));
        Assert.Equal(result != ZabError.Ok, _tree.TryGet("/a/b/c", out _));
    }

    [Fact]
    public void A_subtree_delete_is_one_transaction_of_ordinary_deletes()
    {
        var seen = _tree.LastZxid;
        Run(New("/a/d"));

        Assert.Equal(ZabError.BadVersion, Send(new DeleteTree("/a") { UnchangedSince = seen }));
        Assert.Equal(ZabError.MarshallingError, Run(new DeleteTree("/a")));
        Assert.All(["/", "/zookeeper", "a"], path => Assert.Equal(ZabError.BadArguments, Send(new DeleteTree(path))));
        Assert.Equal(ZabError.Ok, Send(new DeleteTree("/a") { UnchangedSince = seen + 1 }));
        Assert.Equal(["/a/b/c", "/a/b", "/a/d", "/a"], ((MultiTxn)_last!).Parts.Select(part => ((DeleteTxn)part).Path));
    }

    [Theory]
    [Trait("Tier", "System")]
    [InlineData(DeleteTree.MaxZnodes - 1, 1)]
    [InlineData(31, 1 << 20)]
    public void A_subtree_delete_is_limited_in_znodes_and_bytes(int children, int nameLength)
    {
        var parent = $"/{new string('x', nameLength)}";
        foreach (var path in Enumerable.Range(0, children + 1).Select(i => $"{parent}/{i}").Prepend(parent))
            _tree.ApplyPart(default, new CreateTxn(path, null, Acl.Open, 0, 1));

        Assert.Equal(ZabError.NotEmpty, Send(new DeleteTree(parent)));
        Send(new Delete($"{parent}/0"));
        Assert.Equal(ZabError.Ok, Send(new DeleteTree(parent)));
    }

    [Fact]
    public void A_read_is_not_repeated_after_a_lost_delete_of_its_ancestor()
    {
        var lost = new LostWrites();
        lost.Add(new DeleteTree("/a"));

        Assert.Equal(["/", "/a/b"], ((string[])["/", "/a/b", "/ab"]).Where(path => lost.MayAffect(new Exists(path))));
    }

    private static Create New(string path) => new(path, null, Acl.Open);

    private static SetAcl Without(string path, Permissions permissions) =>
        new(path, [new Acl(Permissions.All & ~permissions, "world", "anyone")]);

    private ZabError Run(params WriteRequest[] operations) => Send(new Multi(operations));

    private ZabError Send(WriteRequest request)
    {
        var (forwarder, batch) = (new RequestEncoder(), new BatchEncoder());
        forwarder.Add(1, 1, request);
        var forwarded = RequestCodec.Decode(forwarder.Finish(), static (_, _, write, _, _) => write).Single();
        var header = new TxnHeader(_tree.LastZxid + 1, 0, 1, 1);
        var (txn, refusal) = Preparation.Prepare(_tree, forwarded, header, Identities.None, local: true);
        if (txn is null) return (refusal as MultiReply)?.Error ?? ((ErrorReply)refusal!).Error;
        batch.Add(new LoggedTxn(header, txn));
        var stored = TxnCodec.Decode(batch.Finish()).Single();
        var reply = _tree.Apply(stored);
        if (request is Multi multi) Assert.Equal(multi.Operations.Count, ((MultiReply)reply).Results.Count);
        _last = stored.Body;
        return ZabError.Ok;
    }
}
