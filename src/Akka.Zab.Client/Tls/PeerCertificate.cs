using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Client.Remoting;

/// <summary>The certificate whose key the peer of one connection has proved to own.</summary>
internal sealed class PeerCertificate
{
    private readonly DateTime _presentedAt = DateTime.Now;
    private readonly X500DistinguishedName _issuer;
    private readonly byte[] _own;
    private readonly byte[][] _chain;

    /// <summary>Copies the certificates, which the TLS stack disposes.</summary>
    public PeerCertificate(X509Certificate2 certificate, X509Chain? chain)
    {
        (_own, Subject, _issuer) = (certificate.RawData, certificate.SubjectName, certificate.IssuerName);
        _chain = [.. chain?.ChainElements.Skip(1).Select(static element => element.Certificate.RawData) ?? []];
        Name = Certificates.Name(certificate);
    }

    public X500DistinguishedName Subject { get; }

    /// <summary>Describes the certificate for a message.</summary>
    public string Name { get; }

    /// <summary>True if the peer must never be taken for a server.</summary>
    public bool IsApplication { get; init; }

    /// <summary>True for the same certificate, or a renewal of it.</summary>
    public bool HasSameOwner(PeerCertificate? other) => other is not null
        && Subject.RawData.SequenceEqual(other.Subject.RawData) && _issuer.RawData.SequenceEqual(other._issuer.RawData);

    /// <summary>Returns why these CAs refuse it as a client's; null if they accept it.</summary>
    public string? RefusalBy(Trust trust)
    {
        using var certificate = X509CertificateLoader.LoadCertificate(_own);
        X509Certificate2Collection known = [.. _chain.Select(X509CertificateLoader.LoadCertificate)];
        try
        {
            // A connection outlives the expiry of its certificate, as on the client port.
            return trust.RefusesClient(certificate, known, _presentedAt);
        }
        finally
        {
            foreach (var one in known) one.Dispose();
        }
    }
}
