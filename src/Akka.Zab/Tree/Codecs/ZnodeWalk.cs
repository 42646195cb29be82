using System.Runtime.InteropServices;

namespace Akka.Zab.Tree;

/// <summary>
/// Walks a znode of one version of a tree and all below it depth first, siblings in the order of their names.
/// </summary>
internal struct ZnodeWalk(Znode top)
{
    // The siblings on the way to the current znode. The top one has none.
    private readonly List<OrderedMapEnumerator<Znode, ZnodeHead>> way = [];
    private bool began;

    public Znode Current { get; private set; } = top;

    /// <summary>How far the current znode is below the top one.</summary>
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
