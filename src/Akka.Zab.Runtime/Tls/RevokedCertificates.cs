using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// The certificates named in certificate revocation lists (CRLs, RFC 5280). A configured CRL is trusted; its signature is not
/// verified.
/// </summary>
internal sealed class RevokedCertificates
{
    private readonly HashSet<string> _revoked = [];

    private RevokedCertificates()
    {
    }

    /// <summary>Reads one list in DER, or any number of them in PEM.</summary>
    /// <exception cref="CryptographicException">The content has no CRL.</exception>
    public static RevokedCertificates Parse(byte[] content)
    {
        var revoked = new RevokedCertificates();
        try
        {
            if (CertificateFiles.IsBinary(content))
            {
                revoked.Add(content);
                return revoked;
            }
            var text = CertificateFiles.Text(content).AsSpan();
            var lists = 0;
            for (; PemEncoding.TryFind(text, out var fields); text = text[fields.Location.End..])
            {
                if (text[fields.Label] is not "X509 CRL") continue;
                revoked.Add(Convert.FromBase64String(text[fields.Base64Data].ToString()));
                lists++;
            }
            return lists > 0 ? revoked : throw new CryptographicException("it contains no certificate revocation list (CRL)");
        }
        catch (AsnContentException e)
        {
            throw new CryptographicException("it is not a valid certificate revocation list (CRL)", e);
        }
    }

    /// <summary>True if the certificate is on its CA's CRL.</summary>
    public bool Contains(X509Certificate2 certificate) =>
        _revoked.Contains(Name(certificate.IssuerName.RawData, certificate.SerialNumberBytes.Span));

    private void Add(byte[] der)
    {
        var list = new AsnReader(der, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        if (list.PeekTag().HasSameClassAndValue(Asn1Tag.Integer)) list.ReadInteger(); // the version
        list.ReadSequence(); // the signature's algorithm
        var issuer = list.ReadEncodedValue();
        ReadTime(list); // thisUpdate
        if (list.HasData && IsTime(list.PeekTag())) ReadTime(list); // nextUpdate
        if (!list.HasData || !list.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence)) return;
        for (var entries = list.ReadSequence(); entries.HasData;)
            _revoked.Add(Name(issuer.Span, entries.ReadSequence().ReadIntegerBytes().Span));
    }

    private static string Name(ReadOnlySpan<byte> issuer, ReadOnlySpan<byte> serial) =>
        $"{Convert.ToHexString(issuer)} {Convert.ToHexString(serial)}";

    private static bool IsTime(Asn1Tag tag) =>
        tag.HasSameClassAndValue(Asn1Tag.UtcTime) || tag.HasSameClassAndValue(Asn1Tag.GeneralizedTime);

    private static void ReadTime(AsnReader reader)
    {
        if (reader.PeekTag().HasSameClassAndValue(Asn1Tag.UtcTime)) reader.ReadUtcTime();
        else reader.ReadGeneralizedTime();
    }
}
