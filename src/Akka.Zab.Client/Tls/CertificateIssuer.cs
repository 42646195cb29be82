using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Client.Remoting;

/// <summary>A CA, as a certificate or a revocation list names it.</summary>
/// <param name="Name">Its distinguished name.</param>
/// <param name="KeyId">The identifier of its key, in hexadecimal; null if it is not given.</param>
internal sealed record CertificateIssuer(X500DistinguishedName Name, string? KeyId)
{
    public const string AuthorityKeyOid = "2.5.29.35";

    /// <summary>Returns the CA that has issued a certificate.</summary>
    public static CertificateIssuer Of(X509Certificate2 certificate) =>
        Of(certificate.IssuerName, certificate.Extensions[AuthorityKeyOid]?.RawData);

    /// <summary>Returns the CA with a name, and the content of an authority key extension if there is one.</summary>
    public static CertificateIssuer Of(X500DistinguishedName name, byte[]? extension) => new(
        name, extension is null ? null : Hex(() => new X509AuthorityKeyIdentifierExtension(extension).KeyIdentifier));

    /// <summary>Returns the CA whose own certificate this is.</summary>
    public static CertificateIssuer Self(X509Certificate2 authority) => new(authority.SubjectName, Hex(() =>
        authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault()?.SubjectKeyIdentifierBytes));

    /// <summary>True if both are the same CA.</summary>
    /// <remarks>
    /// A CA may sign its list with a newer key, so equal bytes always match. With another encoding and another key, it
    /// is a namesake that has its own serial numbers.
    /// </remarks>
    public bool IsSameAs(CertificateIssuer other) => Name.RawData.AsSpan().SequenceEqual(other.Name.RawData)
        || ((KeyId is null || other.KeyId is null || KeyId == other.KeyId)
            && NameText.Normalize(Name) == NameText.Normalize(other.Name));

    private static string? Hex(Func<ReadOnlyMemory<byte>?> read)
    {
        try
        {
            return read() is { } key ? Convert.ToHexString(key.Span) : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
