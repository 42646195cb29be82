using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>Whose certificates are good. Nothing is fetched to find that out: a stranger could name any address.</summary>
internal sealed class Trust
{
    private readonly Func<X509Certificate2Collection>? _authorities;
    private readonly Func<RevokedCertificates>? _revoked;

    /// <param name="section">The name of the section that has the two settings, for messages.</param>
    /// <param name="authorities">A file with the authorities to trust; empty for those of the machine.</param>
    /// <param name="revoked">A file with lists of revoked certificates; empty for none.</param>
    /// <param name="log">Says when a file that has changed cannot be used; what it was before counts until then.</param>
    /// <exception cref="ConfigurationException">A file cannot be used; the message is one sentence.</exception>
    public Trust(string section, string authorities, string revoked, LimitedLog log)
    {
        if (authorities.Length > 0)
            _authorities = Lasting(
                CertificateFiles.Read($"{section}.authorities", authorities, CertificateFiles.Authorities), log);
        if (revoked.Length > 0)
            _revoked = Lasting(CertificateFiles.Read($"{section}.revoked", revoked, RevokedCertificates.Parse), log);
    }

    /// <summary>Whether certificates must come from authorities of its own.</summary>
    public bool HasAuthorities => _authorities is not null;

    /// <summary>How TLS is to look for the way from a certificate to its root.</summary>
    /// <param name="known">Certificates that may be on that way.</param>
    public X509ChainPolicy Policy(X509Certificate2Collection known)
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.ExtraStore.AddRange(known);
        if (_authorities is null) return policy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(_authorities());
        return policy;
    }

    /// <summary>What is wrong with a certificate; null if nothing is.</summary>
    /// <param name="certificate">The one that a peer has shown.</param>
    /// <param name="chain">The way to its root, as far as it was found.</param>
    /// <param name="errors">What TLS thinks of it.</param>
    public string? Refuses(X509Certificate2 certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (IsRevoked(certificate, chain)) return $"{Certificates.Name(certificate)} is revoked";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            return $"{Certificates.Name(certificate)} is not for the name of this host";
        if (errors == SslPolicyErrors.None) return null;
        var reasons = chain?.ChainStatus.Select(static status => status.StatusInformation.Trim()).Distinct() ?? [];
        return $"{Certificates.Name(certificate)} is not trusted: {string.Join("; ", reasons)}";
    }

    /// <summary>Whether the certificate, or an authority above it, is on a list.</summary>
    public bool IsRevoked(X509Certificate2 certificate, X509Chain? chain) =>
        _revoked?.Invoke() is { } revoked
        && (revoked.Contains(certificate)
            || (chain is not null && chain.ChainElements.Any(element => revoked.Contains(element.Certificate))));

    private static Func<T> Lasting<T>(Func<T> read, LimitedLog log)
    {
        var last = read();
        return () =>
        {
            try
            {
                last = read();
            }
            catch (ConfigurationException e)
            {
                log.Warn(e.Message, $"{e.Message} Its earlier version stays in use.");
            }
            return last;
        };
    }
}
