using Akka.Zab.Client;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Tree;

namespace Akka.Zab.Pages.Tests.Znodes;

/// <summary>Trees as a user without a login sees them.</summary>
internal static class Trees
{
    public const long Owner = 7;

    public static Acl Everyone(Permissions permissions) => new(permissions, "world", "anyone");

    public static CreateTxn Znode(string path, params Acl[] acl) => new(path, [1, 2], acl is [] ? Acl.Open : acl, 0, 1);

    public static VisibleTree Of(params IEnumerable<Txn> txns) => SeenBy(Identities.None, txns);

    public static VisibleTree SeenBy(Identities who, params IEnumerable<Txn> txns)
    {
        var edit = ZnodeTree.Empty.Edit();
        foreach (var (index, txn) in txns.Prepend(new OpenSessionTxn([1], 4000)).Index())
            edit.Apply(new LoggedTxn(new TxnHeader(index + 1, 0, Owner, 0), txn));
        return new VisibleTree(edit.Commit(), who, denyOpen: false);
    }
}
