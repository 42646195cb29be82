namespace Akka.Zab.Client.Restoring;

/// <summary>
/// The ACL that a znode has while the client makes writes that its own ACL forbids. Other clients see it only if those
/// writes take several transactions.
/// </summary>
internal static class InterimAcl
{
    private const Permissions Needed = Permissions.Create | Permissions.Admin;

    // This entry grants nothing. It lets a later run tell an interim ACL from one that someone chose.
    private static readonly Acl Marker = new(Permissions.None, "world", "anyone");

    /// <summary>Adds entries for the client's login, or else for its address.</summary>
    /// <exception cref="NoAuthException">The client has neither.</exception>
    public static Acl[] Of(IEnumerable<Acl> acl, Destination destination, string path)
    {
        if (destination.HasLogin) return [.. acl, Marker, new(Permissions.All, "auth", "")];
        // Other clients may share the address, so it gets no READ.
        return destination.Identities.FirstOrDefault(static identity => identity.Scheme == "ip") is { Id: { } address }
            ? [.. acl, Marker, new(Permissions.All & ~Permissions.Read, "ip", address)]
            : throw ZabException.For(ZabError.NoAuth, path)
                .Because("Writing under this ACL needs a client with a login.");
    }

    /// <summary>True if an interrupted run has left this ACL in place of the wanted one.</summary>
    public static bool Is(IReadOnlyList<Acl> found, IReadOnlyList<Acl> wanted) =>
        found.Contains(Marker) && found.Except(wanted).Any(static entry => entry.Permissions.HasFlag(Needed));
}
