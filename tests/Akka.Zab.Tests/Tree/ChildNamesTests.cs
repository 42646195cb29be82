using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

public class ChildNamesTests
{
    [Fact]
    public void A_long_list_is_shared_by_the_readers_of_one_version_but_not_retained()
    {
        var tree = Add(ZnodeTree.Empty, 1000);
        Assert.False(NamesOf(tree).ShouldShare());
        Assert.True(NamesOf(tree).ShouldShare());
        Assert.True(NamesOf(tree).Sized == NamesOf(tree).Sized);
        var shared = Share(tree);

        GC.Collect();

        Assert.False(shared.IsAlive);
        Assert.Equal((1002, 1001), (NamesOf(Add(tree, 1)).ToArray().Length, NamesOf(tree).ToArray().Length));
    }

    [Fact]
    public void A_shared_list_stays_off_the_large_object_heap_of_any_application()
    {
        var names = NamesOf(Add(ZnodeTree.Empty, 30_000));

        Assert.Equal(names.SizedLength, names.Sized.Sum(chunk => chunk.Length));
        Assert.All(names.Sized, chunk =>
            Assert.True(MemoryMarshal.TryGetArray(chunk, out var segment) && segment.Array!.Length < 84_000));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Share(ZnodeTree tree)
    {
        var names = NamesOf(tree).ToArray();
        Assert.Same(names, NamesOf(tree).ToArray());
        return new WeakReference(names);
    }

    private static ChildNames NamesOf(ZnodeTree tree) =>
        (ChildNames)((ChildrenReply)tree.Read(new GetChildren("/"))).Names;

    private static ZnodeTree Add(ZnodeTree tree, int children)
    {
        var edit = tree.Edit();
        foreach (var i in Enumerable.Range((int)tree.LastZxid + 1, children))
            edit.Apply(new LoggedTxn(new TxnHeader(i, 0, 0, 0), new CreateTxn($"/{i}", [], Acl.Open, 0, i)));
        return edit.Commit();
    }
}
