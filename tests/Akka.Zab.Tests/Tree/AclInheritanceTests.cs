using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

/// <summary>The setting <c>acl.inherit</c>.</summary>
public class AclInheritanceTests
{
    private static readonly Identities Bob = Identities.Of([new Identity("sasl", "bob")]);
    private static readonly Identities Super = Identities.None.With(new Identity("super", ""));
    private static readonly Acl[] Bobs = [new(Permissions.All, "sasl", "bob")];

    private Edits _edits = new() { Rules = new TreeRules { InheritAcl = true } };

    [Fact]
    public void Only_the_open_ACL_is_replaced_and_only_at_creation()
    {
        Create("/a", Bobs);
        Assert.Equal(Bobs, Create("/a/b", Acl.Open));
        Assert.Equal(Acl.ReadOnly, Create("/a/named", Acl.ReadOnly));
        Assert.Null(Create("/a/open", [.. Acl.Open, .. Acl.Open]));

        _edits.Ask(new SetAcl("/a", Acl.Open), who: Bob);
        Assert.Equal(Bobs, AclOf("/a/b"));
        Assert.Null(Create("/a/later", Acl.Open));
    }

    [Theory]
    [InlineData(Permissions.Admin, false, false), InlineData(Permissions.Admin, true, true)]
    [InlineData(Permissions.All & ~Permissions.Admin, false, true)]
    public void An_ACL_that_everyone_may_replace_is_not_inherited(Permissions everyone, bool denyOpen, bool inherits)
    {
        _edits = new() { Rules = new TreeRules { InheritAcl = true, DenyOpen = denyOpen } };
        Acl[] acl = [.. Bobs, new(everyone, "world", "anyone")];
        Create("/a", acl, Super);
        Assert.Equal(inherits ? acl : null, Create("/a/b", Acl.Open));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Only_the_container_that_closes_a_subtree_outlasts_its_children(bool inherits)
    {
        _edits = new() { Rules = new TreeRules { InheritAcl = inherits } };
        string[] paths = ["/apps", "/apps/a", "/apps/a/locks", "/apps/a/locks/old"];
        foreach (var path in paths) _edits.Ask(new Create(path, [], Acl.Open, CreateMode.Container));
        foreach (var path in paths[1..]) _edits.Ask(new SetAcl(path, Bobs));
        _edits.Ask(new Create("/apps/a/locks/new", [], Acl.Open, CreateMode.Container), who: Bob);
        _edits.Ask(new Create("/apps/key", [], Bobs, CreateMode.Container));

        while (_edits.Edit.FindDue(long.MaxValue, 0, 1, inherits) is [var due])
            Assert.IsNotType<ErrorReply>(_edits.Ask(new Reap(due, 0)));

        Assert.Equal(inherits ? paths[..2] : [], paths.Append("/apps/key").Where(p => _edits.Tree.TryGet(p, out _)));
        Assert.Equal(ZabError.NoNode, _edits.Fail(new Reap("/apps/a", 0)));
    }

    [Fact]
    public void Nothing_is_inherited_by_default()
    {
        _edits = new() { Rules = ZabSettings.Read(Akka.Configuration.Config.Empty).Peer.Rules };
        Create("/a", Bobs);
        Assert.Null(Create("/a/b", Acl.Open));
    }

    [Fact]
    public void A_create_in_a_multi_sees_the_earlier_operations()
    {
        WriteRequest[] operations =
        [
            new Create("/a", [], Bobs), new Create("/a/b", [], Acl.Open), new Create("/a/b/c", [], Acl.Open),
            new SetAcl("/a", Acl.Open), new Create("/a/d", [], Acl.Open),
        ];
        _edits.Ask(new Multi(operations), who: Bob);
        Assert.Equal(Bobs, AclOf("/a/b/c"));
        Assert.Null(AclOf("/a/d"));
    }

    [Theory, InlineData("/", "/a"), InlineData("/zookeeper", "/zookeeper/a")]
    public void The_read_only_znodes_of_production_pass_nothing_on(string parent, string child)
    {
        _edits.Ask(new SetAcl(parent, Acl.ReadOnly));
        Assert.Null(Create(child, Acl.Open, Super));
    }

    [Fact]
    public void A_creator_that_could_not_watch_its_znode_gets_an_entry_if_it_has_a_login()
    {
        Acl[] createOnly = [new(Permissions.Create, "world", "anyone")];
        Create("/a", createOnly);
        Acl[] extended = [.. createOnly, new(Permissions.All & ~Permissions.Admin, "sasl", "bob")];
        Assert.Equal(extended, Create("/a/lock", Acl.Open));
        Assert.Equal(extended, Create("/a/lock/node", Acl.Open));
        Assert.Equal(createOnly, Create("/a/anonymous", Acl.Open, Identities.None));
    }

    [Fact]
    public void Deny_open_applies_to_the_result_and_keeps_the_errors_by_which_clients_create_parents()
    {
        _edits = new() { Rules = new TreeRules { InheritAcl = true, DenyOpen = true } };
        _edits.Ask(new SetAcl("/", Bobs), who: Super);
        Create("/a", Bobs);
        Assert.Equal(Bobs, Create("/a/b", Acl.Open));
        Assert.Equal(ZabError.NoNode, _edits.Fail(new Create("/a/x/y", [], Acl.Open), who: Bob));
        Assert.Equal(ZabError.NodeExists, _edits.Fail(new Create("/a", [], Acl.Open), who: Bob));
        Assert.Equal(ZabError.InvalidAcl, _edits.Fail(new Create("/b", [], Acl.Open), who: Bob));
        Assert.Equal(ZabError.InvalidAcl, _edits.Fail(new Create("/a/c", [], [.. Acl.Open, .. Acl.Open]), who: Bob));
    }

    [Fact]
    public void An_inherited_ACL_counts_once_until_its_last_znode_is_deleted()
    {
        var empty = _edits.Tree.Footprint;
        Create("/a", Bobs);
        Create("/a/1", Acl.Open);
        var before = _edits.Tree.Footprint;
        Assert.Same(AclOf("/a"), Create("/a/2", Acl.Open));
        Assert.InRange(_edits.Tree.Footprint - before, 128, 220);
        Assert.Equal(_edits.Tree.Footprint, SnapshotTests.Read(SnapshotCodec.Write(_edits.Tree)).Footprint);

        before = _edits.Tree.Footprint;
        Create("/a/3", [new(Permissions.All, "sasl", "ann")]);
        Assert.InRange(_edits.Tree.Footprint - before, 350, 500);

        foreach (var path in (string[])["/a/1", "/a/2", "/a/3", "/a"]) _edits.Ask(new Delete(path), who: Bob);
        Assert.Equal(empty, _edits.Tree.Footprint);
    }

    private IReadOnlyList<Acl>? Create(string path, IReadOnlyList<Acl> acl, Identities? who = null)
    {
        Assert.IsType<CreatedReply>(_edits.Ask(new Create(path, [], acl), who: who ?? Bob));
        return AclOf(path);
    }

    private IReadOnlyList<Acl>? AclOf(string path)
    {
        Assert.True(_edits.Tree.TryGet(path, out var znode));
        return znode.Acl;
    }
}
