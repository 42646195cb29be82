using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Walks a tree with parents first, and has each znode's path without an allocation.</summary>
internal sealed class PathWalk(ZnodeTree tree)
{
    // The length of the path of each ancestor, and then of the current znode.
    private readonly List<int> lengths = [];
    private ZnodeWalk walk = new(tree.State.Root);
    private byte[] path = new byte[256];

    public Znode Current => walk.Current;

    /// <summary>The path in UTF-8, valid until the next move. That of the root is empty.</summary>
    public ReadOnlySpan<byte> Path => path.AsSpan(0, lengths[^1]);

    public bool MoveNext()
    {
        if (!walk.MoveNext())
            return false;
        lengths.RemoveRange(walk.Depth, lengths.Count - walk.Depth);
        lengths.Add(walk.Depth == 0 ? 0 : Append(lengths[^1], walk.Current.Head.Name));
        return true;
    }

    private int Append(int parentLength, ReadOnlySpan<byte> name)
    {
        var length = parentLength + 1 + name.Length;
        if (length > path.Length)
            Array.Resize(ref path, length * 2);
        path[parentLength] = (byte)'/';
        name.CopyTo(path.AsSpan(parentLength + 1));
        return length;
    }
}
