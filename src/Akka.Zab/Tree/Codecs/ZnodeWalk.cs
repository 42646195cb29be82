using System.Runtime.InteropServices;

namespace Akka.Zab.Tree;

/// <summary>
/// Walks the znodes of one version of a tree depth first, the root first and siblings in the order of their names.
/// </summary>
internal struct ZnodeWalk(ZnodeTree tree)
{
    // The siblings on the way to the current znode. The root has none.
    private readonly List<OrderedMapEnumerator<Znode, ZnodeHead>> way = [];
    private bool began;

    public Znode Current { get; private set; } = tree.State.Root;

    /// <summary>How many names the current znode's path has.</summary>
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
