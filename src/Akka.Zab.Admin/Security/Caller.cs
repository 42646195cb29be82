using System.Security.Cryptography;

namespace Akka.Zab.Admin.Security;

/// <summary>The client of an HTTP request, with the credentials that it presented.</summary>
/// <param name="Remote">Its address and port.</param>
/// <param name="Certificate">The subject of its verified certificate; null for none.</param>
/// <param name="Credentials"><c>user:password</c>; null for none.</param>
/// <param name="IsKnown">
/// True for a verified certificate, or a password that the settings list. Credentials alone prove nothing: any password yields
/// an identity of the digest scheme.
/// </param>
internal sealed record Caller(string Remote, string? Certificate, byte[]? Credentials, bool IsKnown)
{
    /// <summary>True for the superuser, by password or certificate.</summary>
    public bool IsSuper { get; init; }

    /// <summary>True if the client presented neither a password nor a certificate.</summary>
    public bool IsAnonymous => Credentials is null && Certificate is null;

    /// <summary>Identifies the caller across connections: its address without the port, and its credentials.</summary>
    public string Key { get; } =
        $"{Remote[..Remote.LastIndexOf(':')]} {Certificate} {(Credentials is null ? "" : Convert.ToHexString(SHA256.HashData(Credentials)))}";
}
