using System.Security.Cryptography;
using System.Text;

namespace Akka.Zab.Tree;

/// <summary>
/// Compares presented credentials with configured or stored ones. An unset secret matches nothing, not even empty
/// credentials, and secrets are compared in constant time.
/// </summary>
internal static class Secret
{
    /// <summary>True if the presented bytes equal the secret.</summary>
    public static bool IsShown(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> shown) =>
        !secret.IsEmpty && CryptographicOperations.FixedTimeEquals(secret, shown);

    /// <summary>True if an authenticated name equals the configured one.</summary>
    /// <param name="set">The configured name; empty for none.</param>
    /// <param name="proved">The authenticated name.</param>
    public static bool IsNamed(string set, string proved) => set.Length > 0 && set == proved;

    /// <summary>The user of a digest id, without the hash. Empty if the name may be a password.</summary>
    public static string UserOf(string id)
    {
        var colon = id.IndexOf(':');
        if (colon < 0)
            return "";
        // Credentials without a colon become the name as a whole. Then the name has the id's hash, unless it was invalid UTF-8.
        var user = id[..colon];
        return user.Contains('\uFFFD') || id[(colon + 1)..] == DigestOf(Encoding.UTF8.GetBytes(user)) ? "" : user;
    }

    /// <summary>The hash in a digest id: the base64 of the SHA-1 of <c>user:password</c>, as ZooKeeper computes it.</summary>
    public static string DigestOf(ReadOnlySpan<byte> credentials)
    {
        Span<byte> hash = stackalloc byte[SHA1.HashSizeInBytes];
        // SHA-1 is what ZooKeeper's ACLs are written with; nothing here rests on its collision resistance.
#pragma warning disable CA5350
        SHA1.HashData(credentials, hash);
#pragma warning restore CA5350
        return Convert.ToBase64String(hash);
    }
}
