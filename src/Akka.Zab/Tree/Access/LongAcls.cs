using System.Runtime.CompilerServices;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Caches the permissions that long ACLs grant. A multi may check the same ACL tens of thousands of times, which would
/// stall the leader until its followers time out. Each thread therefore keeps the latest results.
/// </summary>
internal static class LongAcls
{
    /// <summary>ACLs with at most this many entries are not worth caching.</summary>
    public const int Few = 32;

    private const int Remembered = 16;

    [ThreadStatic]
    private static Granted?[]? latest;

    private sealed record Granted(IReadOnlyList<Acl> Acl, Identities Who, Permissions Permissions);

    /// <summary>Returns all permissions that an ACL grants to a connection.</summary>
    public static Permissions PermittedTo(Identities who, IReadOnlyList<Acl> acl)
    {
        latest ??= new Granted?[Remembered];
        ref var slot = ref latest[(uint)RuntimeHelpers.GetHashCode(acl) % Remembered];
        if (slot is not null && ReferenceEquals(slot.Acl, acl) && ReferenceEquals(slot.Who, who))
            return slot.Permissions;
        var permissions = Permissions.None;
        for (var i = 0; i < acl.Count; i++)
        {
            if ((acl[i].Permissions & ~permissions) != 0 && who.IsMeantBy(acl[i]))
                permissions |= acl[i].Permissions;
        }

        slot = new Granted(acl, who, permissions);
        return permissions;
    }
}
