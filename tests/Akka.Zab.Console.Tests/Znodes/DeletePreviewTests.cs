using Akka.Zab.Client;
using Akka.Zab.Pages.Znodes;
using Akka.Zab.Tree;
using static Akka.Zab.Pages.Tests.Znodes.Trees;

namespace Akka.Zab.Pages.Tests.Znodes;

public sealed class DeletePreviewTests
{
    [Fact]
    public void The_previewed_versions_are_deleted_in_one_transaction_children_first()
    {
        var tree = Of(
            Znode("/a"), Znode("/ab"), Znode("/a/b"), new CreateTxn("/a/b/e", null, Acl.Open, Owner, 1),
            new SetDataTxn("/a/b", [1], 3));
        var preview = DeletePreview.Of(tree, "/a");

        Assert.Equal(3, preview.Bytes);
        Assert.Equal([("/a/b/e", Owner)], preview.Ephemerals.Select(static znode => (znode.Path, znode.Stat.EphemeralOwner)));
        var multi = Assert.IsType<Multi>(Assert.Single(preview.InParts(1024).Transactions));
        Assert.Equal([new Delete("/a/b/e", 0), new Delete("/a/b", 3), new Delete("/a", 0)], multi.Operations);
    }

    [Fact]
    public void Missing_permissions_prevent_the_delete_and_reveal_no_names()
    {
        var tree = Of(
            Znode("/a"), Znode("/a/closed", Everyone(Permissions.Delete)), Znode("/a/closed/secret"),
            Znode("/a/fixed", Everyone(Permissions.Read)), Znode("/a/fixed/x"), Znode("/a/leaf", Everyone(Permissions.Read)));
        var preview = DeletePreview.Of(tree, "/a");

        Assert.Equal(["/a", "/a/fixed", "/a/fixed/x", "/a/leaf"], preview.Znodes.Select(static znode => znode.Path));
        Assert.Equal(
            [
                "/a/closed cannot be listed: you lack READ permission on it.",
                "The children of /a/fixed cannot be deleted: you lack DELETE permission on it.",
            ],
            preview.Obstacles);
        Assert.Single(DeletePreview.Of(tree, "/a/fixed/x").Obstacles);
    }

    [Theory]
    [InlineData("/", "belongs to the ensemble")]
    [InlineData("/zookeeper", "belongs to the ensemble")]
    [InlineData("/zookeeper/config", "belongs to the ensemble")]
    [InlineData("/zookeeper/quota/a", "belongs to the ensemble")]
    [InlineData("/zookeeper/", "")]
    [InlineData("/gone", "does not exist")]
    public void Reserved_and_missing_znodes_are_refused(string path, string reason) =>
        Assert.Contains(
            reason,
            Assert.Single(
                DeletePreview.Of(Of(Znode("/zookeeper/quota/a"), Znode("/zookeeper/quota/a/b")), path).Obstacles));

    [Fact]
    public void The_subtree_and_each_transaction_are_bounded()
    {
        var tree = Of(
            [
                Znode("/a"), Znode("/a/b"),
                .. Enumerable.Range(1, DeletePreview.MaxZnodes - 1).Select(static n => Znode($"/a/b/{n}")),
            ]);

        Assert.Contains("more than 120,000", Assert.Single(DeletePreview.Of(tree, "/a").Obstacles));
        Assert.Empty(DeletePreview.Of(tree, "/a/b").Obstacles);
        Assert.Equal(2, DeletePreview.Of(Of(Znode("/a"), Znode("/a/b")), "/a").InParts(100).TransactionCount);
    }

    [Theory]
    [InlineData(Permissions.All, Permissions.All, null)]
    [InlineData(Permissions.All & ~Permissions.Read, Permissions.All, "READ permission on /a")]
    [InlineData(Permissions.All & ~Permissions.Create, Permissions.All, "CREATE permission on /a")]
    [InlineData(Permissions.All & ~Permissions.Admin, Permissions.All, "ADMIN permission on /a")]
    [InlineData(Permissions.All, Permissions.Read, "ADMIN permission on it")]
    public void A_deletion_that_its_user_could_not_undo_names_the_missing_permission(
        Permissions onParent, Permissions onLeaf, string? missing)
    {
        var tree = Of(
            Znode("/a", Everyone(onParent)), Znode("/a/b"),
            Znode("/a/b/leaf", Everyone(onLeaf), new Acl(Permissions.All, "digest", "ann:hash")));

        Assert.Equal(missing, DeletePreview.Of(tree, "/a/b").UndoObstacle(tree)?.Split("you lack ")[1]);
    }
}
