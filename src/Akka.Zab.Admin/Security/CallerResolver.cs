using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Admin.Security;

/// <summary>
/// From what a request shows to who asks, by the rules for ZooKeeper clients: address, certificate, user and password, and
/// the superuser.
/// </summary>
internal sealed class CallerResolver(ZabSettings settings)
{
    /// <summary>Who asks.</summary>
    /// <param name="remote">The client's address and port.</param>
    /// <param name="certificate">Its certificate, which was checked; null for none.</param>
    /// <param name="authorization">The header of that name.</param>
    public Caller Resolve(string remote, X509Certificate2? certificate, string? authorization)
    {
        var subject = certificate is null ? "" : SubjectName.Of(certificate.SubjectName);
        var credentials = settings.Sessions.Digest ? CredentialsOf(authorization) : null;
        return new Caller(
            remote, subject.Length > 0 ? subject : null, credentials,
            IsKnown: subject.Length > 0 || (credentials is not null && IsSet(DigestId.Of(credentials))))
        {
            IsSuper = Secret.IsNamed(settings.Sessions.SuperCertificate, subject)
                || (credentials is not null && IsSuper(DigestId.Of(credentials))),
        };
    }

    /// <summary>
    /// <c>user:password</c>, from <c>Basic</c> with its base64, as browsers and curl have it, or from <c>digest</c> as it is,
    /// as for ZooKeeper's AdminServer. Null if there is none.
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

    bool IsSet(string id)
    {
        var shown = Encoding.UTF8.GetBytes(id);
        var isSet = IsSuper(id);
        foreach (var user in settings.Admin?.Users ?? []) isSet |= Secret.IsShown(Encoding.UTF8.GetBytes(user), shown);
        return isSet;
    }
}
