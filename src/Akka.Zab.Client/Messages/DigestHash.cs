using System.Security.Cryptography;
using System.Text;

namespace Akka.Zab.Client;

/// <summary>Computes the ids of the <c>digest</c> scheme as ZooKeeper does.</summary>
internal static class DigestHash
{
    /// <summary>Returns the user, a colon, and the base64 of the SHA-1 of <c>user:password</c>.</summary>
    public static string IdOf(ReadOnlySpan<byte> credentials)
    {
        var colon = credentials.IndexOf((byte)':');
        var user = Encoding.UTF8.GetString(colon < 0 ? credentials : credentials[..colon]);
        // SHA-1 is what ZooKeeper's ACLs are written with; nothing here rests on its collision resistance.
#pragma warning disable CA5350
        return $"{user}:{Convert.ToBase64String(SHA1.HashData(credentials))}";
#pragma warning restore CA5350
    }
}
