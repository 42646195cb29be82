using System.Runtime.InteropServices;

namespace Akka.Zab.Tree;

/// <summary>Walks an immutable subtree depth first, with siblings in name order.</summary>
internal struct ZnodeWalk(Znode top)
{
    // One sibling enumerator for each level below the top znode.
    private readonly List<OrderedMapEnumerator<Znode, ZnodeHead>> levels = [];
    private bool began;

    public Znode Current { get; private set; } = top;

    /// <summary>The depth of the current znode, relative to the top one.</summary>
    public readonly int Depth => levels.Count;

    public bool MoveNext()
    {
        if (!began)
            return began = true;
        if (Current.Body is Parent parent)
            levels.Add(parent.Children.GetEnumerator());
        while (levels.Count > 0)
        {
            ref var siblings = ref CollectionsMarshal.AsSpan(levels)[^1];
            if (siblings.MoveNext())
            {
                Current = siblings.Current;
                return true;
            }

            levels.RemoveAt(levels.Count - 1);
        }

        return false;
    }
}
