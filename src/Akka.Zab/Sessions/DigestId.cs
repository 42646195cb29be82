using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>The scheme <c>digest</c>: the id of whoever knows <c>user:password</c>.</summary>
internal static class DigestId
{
    /// <summary><c>user:</c> and the base64 of the SHA-1 of the whole, as ZooKeeper computes it.</summary>
    public static string Of(ReadOnlySpan<byte> credentials) => DigestHash.IdOf(credentials);

    /// <summary>True if an id has the user of a configured id, but another password.</summary>
    public static bool IsWrongPassword(string configured, string id) =>
        configured != id && configured.AsSpan().StartsWith(id.AsSpan(0, id.IndexOf(':') + 1), StringComparison.Ordinal);

    /// <summary>As <c>whoAmI</c> shows them: of an id of this scheme only the user.</summary>
    /// <param name="who">The connection.</param>
    /// <param name="hideSuper">Whether everybody is the superuser, which says nothing then.</param>
    public static Identity[] WithoutSecrets(Identities who, bool hideSuper = false)
    {
        var shown = Array.FindAll(who.All.ToArray(), static identity => identity.Scheme != Identities.ActorSystem);
        if (hideSuper) shown = Array.FindAll(shown, static identity => identity.Scheme != Identities.Super);
        foreach (ref var identity in shown.AsSpan())
        {
            if (identity.Scheme == Identities.Digest)
                identity = identity with { Id = identity.Id[..identity.Id.IndexOf(':')] };
        }
        return shown;
    }
}
