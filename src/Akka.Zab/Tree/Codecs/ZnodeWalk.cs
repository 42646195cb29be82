using System.Runtime.InteropServices;

namespace Akka.Zab.Tree;

/// <summary>Walks an immutable subtree depth first, with siblings in name order.</summary>
internal struct ZnodeWalk(Znode top)
{
    // One sibling enumerator for each level below the top znode.
    private readonly List<OrderedMapEnumerator<Znode, ZnodeHead>> way = [];
    private bool began;

    public Znode Current { get; private set; } = top;

    /// <summary>The depth of the current znode, relative to the top one.</summary>
    public readonly int Depth => way.Count;

    public bool MoveNext()
    {
        if (!began)
            return began = true;
        if (Current.Body is Parent parent)
            way.Add(parent.Children.GetEnumerator());
        while (way.Count > 0)
        {
            ref var siblings = ref CollectionsMarshal.AsSpan(way)[^1];
            if (siblings.MoveNext())
            {
                Current = siblings.Current;
                return true;
            }

            way.RemoveAt(way.Count - 1);
        }

        return false;
    }
}
