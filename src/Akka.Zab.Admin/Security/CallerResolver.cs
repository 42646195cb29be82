using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Admin.Security;

/// <summary>Identifies the caller of a request by the rules for ZooKeeper clients: address, certificate and digest credentials.</summary>
internal sealed class CallerResolver(ZabSettings settings)
{
    /// <summary>Returns the caller, whether or not its credentials are valid.</summary>
    /// <param name="remote">The client's address and port.</param>
    /// <param name="certificate">The client's verified certificate; null for none.</param>
    /// <param name="authorization">The Authorization header.</param>
    public Caller Resolve(string remote, X509Certificate2? certificate, string? authorization)
    {
        var subject = certificate is null ? "" : SubjectName.Of(certificate.SubjectName);
        var credentials = settings.Sessions.Digest ? CredentialsOf(authorization) : null;
        return new Caller(
            remote, subject.Length > 0 ? subject : null, credentials,
            IsKnown: subject.Length > 0 || (credentials is not null && IsConfigured(DigestId.Of(credentials))))
        {
            IsSuper = Secret.IsNamed(settings.Sessions.SuperCertificate, subject)
                || (credentials is not null && IsSuper(DigestId.Of(credentials))),
        };
    }

    /// <summary>
    /// Parses <c>user:password</c> from an Authorization header: Base64 after <c>Basic</c>, or plain text after <c>digest</c> as for
    /// ZooKeeper's AdminServer. Returns null for anything else.
    /// </summary>
    internal static byte[]? CredentialsOf(string? authorization)
    {
        if (authorization?.Split(' ', 2) is not [var scheme, var text]) return null;
        if (scheme.Equals("digest", StringComparison.OrdinalIgnoreCase)) return HasUser(Encoding.UTF8.GetBytes(text));
        if (!scheme.Equals("basic", StringComparison.OrdinalIgnoreCase)) return null;
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text.Trim(), bytes, out var length) ? HasUser(bytes[..length]) : null;
    }

    static byte[]? HasUser(byte[] credentials) => credentials.Contains((byte)':') ? credentials : null;

    bool IsSuper(string id) => Secret.IsShown(Encoding.UTF8.GetBytes(settings.Sessions.SuperDigest), Encoding.UTF8.GetBytes(id));

    bool IsConfigured(string id)
    {
        var presented = Encoding.UTF8.GetBytes(id);
        var isConfigured = IsSuper(id);
        foreach (var user in settings.Admin?.Users ?? []) isConfigured |= Secret.IsShown(Encoding.UTF8.GetBytes(user), presented);
        return isConfigured;
    }
}
