using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

public class TreeHasherTests
{
    internal static long DigestOf(ZnodeTree tree)
    {
        using var hasher = new TreeHasher(tree);
        while (true)
        {
            if (hasher.Step() is { } digest)
                return digest;
        }
    }

    [Fact]
    public void A_tree_has_the_same_digest_after_a_snapshot() => Generators.Holds(Generators.Runs, run =>
    {
        var edits = new Edits();
        foreach (var (request, session) in run)
            edits.Ask(request, session);
        Assert.Equal(DigestOf(edits.Tree), DigestOf(SnapshotTests.Read(SnapshotCodec.Write(edits.Tree))));
    }, tests: 100);

    [Fact]
    public void Every_difference_between_two_trees_changes_the_digest()
    {
        var create = new CreateTxn("/z", [1], Acl.Open, 0, 4);
        Txn[] variants =
        [
            create, create with { Path = "/y" }, create with { Path = "/2/z" }, create with { Path = "/zookeeper/z" },
            create with { Data = [2] }, create with { Data = [] }, create with { Data = null }, create with { Acl = AclRules.ReadOnly },
            create with { EphemeralOwner = Edits.Session }, create with { ParentCreations = 5 }, create with { Lifetime = 1000 },
            new SetDataTxn("/0", null, 1), new SetDataTxn("/0", null, 2), new SetAclTxn("/0", Acl.Open, 1), new DeleteTxn("/1/n5"),
            new OpenSessionTxn([1, 2, 3], 4001), new OpenSessionTxn([1, 2, 4], 4000), new CloseSessionTxn([]), CheckTxn.Instance,
        ];
        Assert.Equal(variants.Length, variants.Select(DigestAfter).Distinct().Count());
    }

    [Fact]
    public void The_configuration_is_left_out() => Assert.Equal(DigestAfter(CheckTxn.Instance), DigestAfter(new ReconfigTxn([1])));

    // The tree takes several steps.
    private static long DigestAfter(Txn txn)
    {
        var edits = new Edits();
        edits.Fill(3, 10, 10_000);
        edits.Do(txn);
        return DigestOf(edits.Tree);
    }
}
