using System.Runtime.CompilerServices;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// One connection reads one tree by paths in UTF-8. Reads that come together are mostly of siblings, so the last parent is
/// remembered.
/// </summary>
/// <param name="tree">The tree.</param>
/// <param name="who">What the connection is known by.</param>
/// <param name="denyOpen">As in <see cref="TreeRules.DenyOpen"/>.</param>
internal ref struct TreeView(ZnodeTree tree, Identities who, bool denyOpen)
{
    private ReadOnlySpan<byte> nearPath;
    private Parent? near;

    public readonly ZnodeTree Tree => tree;

    /// <summary>
    /// Finds a znode below the root that may be read, and that shows what is stored. For all else false: there
    /// <see cref="ZnodeTree.Read(ReadRequest, Identities, bool)"/> has the answer.
    /// </summary>
    // Within its callers it would use up what the compiler inlines, and the search would be left with calls.
    [MethodImpl(MethodImplOptions.NoInlining)]
    public bool TryRead(ReadOnlySpan<byte> path, out Znode znode)
    {
        znode = default;
        if (path is not [(byte)'/', ..])
            return false;
        var slash = path.LastIndexOf((byte)'/');
        if (near is null || !path[..slash].SequenceEqual(nearPath))
        {
            nearPath = path[..slash];
            if ((near = FindParent(nearPath)) is null)
                return false;
        }

        ref readonly var found = ref near.Children.Find(new NameProbe(path[(slash + 1)..]));
        if (Unsafe.IsNullRef(in found))
            return false;
        znode = found;
        return AclRules.Permits(found.Acl, Permissions.Read, who, denyOpen);
    }

    private readonly Parent? FindParent(ReadOnlySpan<byte> path)
    {
        // What a quota counts is not stored.
        if (path.StartsWith("/zookeeper/quota"u8))
            return null;
        ref readonly var found = ref TreeState.Find(in tree.State.Root, path);
        return Unsafe.IsNullRef(in found) ? null : found.Body as Parent;
    }
}
