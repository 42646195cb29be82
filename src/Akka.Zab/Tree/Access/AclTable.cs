using System.Collections.Immutable;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Counts the znodes of each ACL in a tree, so that equal ACLs are one object, and count once in the
/// <see cref="Footprint"/>. A copy is a version.
/// </summary>
internal struct AclTable
{
    /// <summary>A larger ACL counts for each znode, because digests and snapshots take time for each use.</summary>
    private const int MaxSharedBytes = 2048;

    private static readonly ImmutableDictionary<IReadOnlyList<Acl>, Usage> Empty =
        ImmutableDictionary.Create<IReadOnlyList<Acl>, Usage>(AclContent.Instance);

    private ImmutableDictionary<IReadOnlyList<Acl>, Usage>? usages;

    /// <summary>The footprint of all ACLs.</summary>
    public long Bytes { get; private set; }

    /// <summary>Counts one more znode, and returns the equal ACL for it to keep. Null is the open ACL.</summary>
    public IReadOnlyList<Acl>? Add(IReadOnlyList<Acl>? acl) => acl is null ? null : Change(acl, 1);

    /// <summary>Counts one znode less.</summary>
    public void Remove(IReadOnlyList<Acl>? acl)
    {
        if (acl is not null)
            Change(acl, -1);
    }

    private IReadOnlyList<Acl> Change(IReadOnlyList<Acl> acl, int change)
    {
        var bytes = Footprint.Of(acl);
        if (bytes > MaxSharedBytes)
        {
            Bytes += change * bytes;
            return acl;
        }

        usages ??= Empty;
        var (shared, before) = usages.TryGetValue(acl, out var usage) ? usage : new Usage(acl, 0);
        var after = before + change;
        usages = after == 0 ? usages.Remove(shared) : usages.SetItem(shared, new Usage(shared, after));
        if (before == 0 || after == 0)
            Bytes += change * bytes;
        return shared;
    }

    private readonly record struct Usage(IReadOnlyList<Acl> Acl, long Znodes);
}
