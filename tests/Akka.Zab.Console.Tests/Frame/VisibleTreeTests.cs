using Akka.Zab.Client;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Tree;

namespace Akka.Zab.Pages.Tests.Frame;

public class VisibleTreeTests
{
    [Fact]
    public void Closing_a_session_needs_the_superuser_or_DELETE_on_all_its_ephemerals()
    {
        const long mixed = 7, open = 8, idle = 9;
        var ann = Identities.None.With(new Identity("digest", "ann:x"));
        Acl[] anns = [new Acl(Permissions.All, "digest", "ann:x")];
        var edit = ZnodeTree.Empty.Edit();
        var zxid = 0L;
        foreach (var session in (long[])[mixed, open, idle]) Apply(session, new OpenSessionTxn([1], 4000));
        Apply(0, new CreateTxn("/anns", null, anns, 0, 1));
        Apply(mixed, new CreateTxn("/anns/lock", null, Acl.Open, mixed, 1));
        Apply(mixed, new CreateTxn("/a", null, anns, mixed, 2));
        Apply(open, new CreateTxn("/b", null, anns, open, 3));
        var tree = edit.Commit();

        Assert.Equal([false, true, false], Ends(Identities.None));
        Assert.Equal([true, true, false], Ends(ann));
        Assert.Equal([true, true, true], Ends(Identities.None.With(new Identity(Identities.Super, ""))));

        void Apply(long session, Txn txn) => edit.Apply(new LoggedTxn(new TxnHeader(++zxid, 0, session, 0), txn));

        bool[] Ends(Identities who)
        {
            var visible = new VisibleTree(tree, who, denyOpen: false);
            return [visible.MayEnd(mixed), visible.MayEnd(open), visible.MayEnd(idle)];
        }
    }
}
