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
    private readonly List<(CertificateIssuer Issuer, HashSet<string> Serials)> _lists = [];

    private RevokedCertificates()
    {
    }

    /// <summary>The CAs of the lists.</summary>
    public IEnumerable<CertificateIssuer> Issuers => _lists.Select(static list => list.Issuer);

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
    public bool Contains(X509Certificate2 certificate)
    {
        var serial = Convert.ToHexString(certificate.SerialNumberBytes.Span);
        return _lists.Exists(
            list => list.Serials.Contains(serial) && list.Issuer.IsSameAs(CertificateIssuer.Of(certificate)));
    }

    private void Add(byte[] der)
    {
        var list = new AsnReader(der, AsnEncodingRules.DER).ReadSequence().ReadSequence();
        if (list.PeekTag().HasSameClassAndValue(Asn1Tag.Integer)) list.ReadInteger(); // the version
        list.ReadSequence(); // the signature's algorithm
        var issuer = new X500DistinguishedName(list.ReadEncodedValue().Span);
        ReadTime(list); // thisUpdate
        if (list.HasData && IsTime(list.PeekTag())) ReadTime(list); // nextUpdate
        HashSet<string> serials = [];
        if (list.HasData && list.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence))
        {
            for (var entries = list.ReadSequence(); entries.HasData;)
                serials.Add(Convert.ToHexString(entries.ReadSequence().ReadIntegerBytes().Span));
        }
        _lists.Add((CertificateIssuer.Of(issuer, ReadAuthorityKey(list)), serials));
    }

    private static byte[]? ReadAuthorityKey(AsnReader list)
    {
        try
        {
            if (!list.HasData) return null;
            for (var all = list.ReadSequence(new Asn1Tag(TagClass.ContextSpecific, 0)).ReadSequence(); all.HasData;)
            {
                var extension = all.ReadSequence();
                if (extension.ReadObjectIdentifier() != CertificateIssuer.AuthorityKeyOid) continue;
                if (extension.PeekTag().HasSameClassAndValue(Asn1Tag.Boolean)) extension.ReadBoolean(); // critical
                return extension.ReadOctetString();
            }
        }
        catch (AsnContentException)
        {
            // The list is usable without its extensions.
        }
        return null;
    }

    private static bool IsTime(Asn1Tag tag) =>
        tag.HasSameClassAndValue(Asn1Tag.UtcTime) || tag.HasSameClassAndValue(Asn1Tag.GeneralizedTime);

    private static void ReadTime(AsnReader reader)
    {
        if (reader.PeekTag().HasSameClassAndValue(Asn1Tag.UtcTime)) reader.ReadUtcTime();
        else reader.ReadGeneralizedTime();
    }
}
