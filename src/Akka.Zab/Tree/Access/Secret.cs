using System.Security.Cryptography;
using System.Text;
using Akka.Zab.Client;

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
        return user.Contains('\uFFFD') || id == DigestHash.IdOf(Encoding.UTF8.GetBytes(user)) ? "" : user;
    }
}
