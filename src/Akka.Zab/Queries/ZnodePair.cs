using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>The znodes at one path of two trees; null where there is none.</summary>
internal readonly record struct ZnodePair(string Path, Znode? First, Znode? Second)
{
    /// <summary>Walks a subtree of two trees together: parents first, and siblings in the order of their names.</summary>
    /// <param name="path">The subtree's root. Nothing is returned if neither tree has it.</param>
    /// <param name="first">The first tree.</param>
    /// <param name="second">The second tree; null to walk only the first.</param>
    /// <param name="depth">How many levels below the root to visit.</param>
    /// <param name="enter">Says whether to visit a pair's children. It is called after the pair was returned.</param>
    /// <param name="cancellationToken">Cancels the walk.</param>
    public static IEnumerable<ZnodePair> Walk(
        string path, ZnodeTree first, ZnodeTree? second, int depth, Func<ZnodePair, bool> enter, CancellationToken cancellationToken)
    {
        var root = new ZnodePair(path, Find(first, path), Find(second, path));
        if (root is { First: null, Second: null }) yield break;
        // An explicit stack, because a tree can be deeper than the call stack.
        var levels = new Stack<IEnumerator<ZnodePair>>();
        levels.Push(Enumerable.Repeat(root, 1).GetEnumerator());
        while (levels.TryPeek(out var level))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!level.MoveNext())
            {
                levels.Pop().Dispose();
                continue;
            }
            var pair = level.Current;
            yield return pair;
            if (levels.Count <= depth && (pair.First?.ChildCount > 0 || pair.Second?.ChildCount > 0) && enter(pair))
                levels.Push(pair.Children().GetEnumerator());
        }
    }

    private static Znode? Find(ZnodeTree? tree, string path) => tree is not null && tree.TryGet(path, out var znode) ? znode : null;

    private static IEnumerable<Znode> ChildrenOf(Znode? znode)
    {
        if (znode?.Body is not Parent parent) yield break;
        foreach (var child in parent.Children) yield return child;
    }

    private IEnumerable<ZnodePair> Children()
    {
        var prefix = Path == PathRules.Root ? Path : Path + "/";
        using var firsts = ChildrenOf(First).GetEnumerator();
        using var seconds = ChildrenOf(Second).GetEnumerator();
        var (hasFirst, hasSecond) = (firsts.MoveNext(), seconds.MoveNext());
        while (hasFirst || hasSecond)
        {
            var order = !hasSecond ? -1 : !hasFirst ? 1 : firsts.Current.Head.Name.SequenceCompareTo(seconds.Current.Head.Name);
            var name = (order <= 0 ? firsts : seconds).Current.Head.NameString;
            yield return new ZnodePair(prefix + name, order <= 0 ? firsts.Current : null, order >= 0 ? seconds.Current : null);
            if (order <= 0) hasFirst = firsts.MoveNext();
            if (order >= 0) hasSecond = seconds.MoveNext();
        }
    }
}
