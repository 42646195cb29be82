using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>Decides the ACL of a new znode under <see cref="TreeRules.InheritAcl"/>.</summary>
internal static class AclInheritance
{
    // ADMIN would show the digest hashes in the parent's entries.
    private static readonly Acl Creator = new(Permissions.All & ~Permissions.Admin, Identities.Auth, "");

    /// <summary>
    /// True for the ACL that clients send when their caller names none. Undo and import repeat its entry to restore an
    /// open znode.
    /// </summary>
    public static bool IsRequestedBy(IReadOnlyList<Acl>? asked) => asked is { Count: 1 } && AclRules.IsOpen(asked);

    /// <param name="parentPath">The parent's path; empty for the root.</param>
    /// <param name="parentAcl">The parent's ACL; null for the open one.</param>
    /// <param name="who">The creator.</param>
    /// <param name="denyOpen">As in <see cref="TreeRules.DenyOpen"/>, which would refuse an open child.</param>
    public static IReadOnlyList<Acl> Of(
        ReadOnlySpan<char> parentPath, IReadOnlyList<Acl>? parentAcl, Identities who, bool denyOpen)
    {
        if (parentAcl is null || IsExempt(parentPath) || (!denyOpen && !Protects(parentAcl)))
            return Acl.Open;
        // The holder of a lock has to watch its node. The creator gains nothing, because it could have named any ACL.
        return !AclRules.Permits(parentAcl, Permissions.Read, who)
            && AclRules.TryResolve([.. parentAcl, Creator], who, out var extended) ? extended : parentAcl;
    }

    /// <summary>True if a znode's ACL is not the open one, and would not be inherited by a replacement.</summary>
    public static bool IsOwn(IReadOnlyList<Acl>? acl, ReadOnlySpan<char> parentPath, IReadOnlyList<Acl>? parentAcl) =>
        acl is not null && (parentAcl is null || IsExempt(parentPath) || !acl.ToHashSet().SetEquals(parentAcl));

    /// <summary>True for the two parents that are read-only in production: nobody could use their children.</summary>
    /// <param name="parentPath">The parent's path; empty for the root.</param>
    public static bool IsExempt(ReadOnlySpan<char> parentPath) => parentPath is "" or PathRules.ZooKeeper;

    // An ACL that everyone may replace only fences, as in YARN, whose next leader must be able to use the children.
    private static bool Protects(IReadOnlyList<Acl> acl) => !AclRules.Permits(acl, Permissions.Admin, Identities.None);
}
