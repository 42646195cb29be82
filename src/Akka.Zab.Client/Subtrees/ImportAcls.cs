namespace Akka.Zab.Client.Subtrees;

/// <summary>Validates and compares the ACLs of an import, and builds the interim ACL of a restricted parent.</summary>
internal static class ImportAcls
{
    private const Permissions InterimPermissions = Permissions.Read | Permissions.Create | Permissions.Admin;

    // This entry grants nothing. It lets a later import tell an interim ACL from one that someone chose.
    private static readonly Acl InterimMarker = new(Permissions.None, "world", "anyone");

    /// <summary>True for a digest id as a client without ADMIN permission sees it.</summary>
    public static bool IsMasked(Acl entry) => entry.Scheme == "digest" && entry.Id.EndsWith(":x", StringComparison.Ordinal);

    /// <summary>Says why an entry cannot be imported; null if it can.</summary>
    public static string? FaultOf(Acl entry) => entry switch
    {
        _ when IsMasked(entry) => "The ACL has a masked digest, which no password matches. Export again with ADMIN permission, or edit the entry.",
        { Scheme: "world", Id: not "anyone" } => "The only id of the ACL scheme world is anyone.",
        { Scheme: "digest" } when entry.Id.AsSpan().Count(':') != 1 => "An id of the ACL scheme digest must be USER:HASH.",
        { Scheme: "world" or "digest" or "ip" or "x509" or "sasl" } => null,
        _ => "The scheme of an ACL entry must be world, digest, ip, x509 or sasl.",
    };

    /// <summary>True if the ACLs have the same entries. Masked digests are compared by their user names.</summary>
    public static bool AreSame(IReadOnlyList<Acl> found, IReadOnlyList<Acl> wanted) =>
        found.ToHashSet().SetEquals(AsVisible(wanted, found));

    /// <summary>True if an interrupted import left this ACL in place of the wanted one.</summary>
    public static bool IsInterim(IReadOnlyList<Acl> found, IReadOnlyList<Acl> wanted) =>
        found.Contains(InterimMarker) && found.ToHashSet().IsProperSupersetOf(AsVisible(wanted, found));

    /// <summary>True if any client may create children under this ACL.</summary>
    public static bool LetsAnyoneCreate(IReadOnlyList<Acl> acl) =>
        acl.Any(static entry => entry.Scheme == "world" && entry.Permissions.HasFlag(Permissions.Create));

    /// <summary>The entries to add to a restricted parent's ACL: for the client's login, or else for its address.</summary>
    /// <exception cref="NoAuthException">The client has neither.</exception>
    public static Acl[] InterimEntries(IReadOnlyList<Identity> identities, string path)
    {
        if (identities.Any(static identity => identity.Scheme is "digest" or "x509" or "sasl"))
            return [InterimMarker, new(InterimPermissions, "auth", "")];
        return identities.FirstOrDefault(static identity => identity.Scheme == "ip") is { Id: { } address }
            ? [InterimMarker, new(InterimPermissions, "ip", address)]
            : throw ZabException.For(ZabError.NoAuth, path).Because("Creating children under this ACL needs a client with an identity.");
    }

    private static IEnumerable<Acl> AsVisible(IReadOnlyList<Acl> wanted, IReadOnlyList<Acl> found) => found.Any(IsMasked)
        ? wanted.Select(static entry => entry.Scheme == "digest" ? entry with { Id = entry.Id.Split(':')[0] + ":x" } : entry)
        : wanted;
}
