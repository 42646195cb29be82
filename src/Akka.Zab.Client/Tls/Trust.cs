using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>Validates peers' certificates. It downloads nothing, because an unauthenticated peer could name any URL.</summary>
internal sealed class Trust
{
    private readonly Func<X509Certificate2Collection>? _authorities;
    private readonly Func<RevokedCertificates>? _revoked;

    /// <param name="section">The name of the section that has the two settings, for messages.</param>
    /// <param name="authorities">A file with the CAs to trust; empty for the machine's CAs.</param>
    /// <param name="revoked">A file with certificate revocation lists; empty for none.</param>
    /// <param name="log">Receives warnings. If a changed file is unusable, its previous content stays.</param>
    /// <param name="password">The password of the CA file, if it is PKCS #12.</param>
    /// <exception cref="ConfigurationException">A file cannot be used; the message is one sentence.</exception>
    public Trust(string section, string authorities, string revoked, LimitedLog log, string password = "")
    {
        if (authorities.Length > 0)
        {
            _authorities = KeepLastValid(
                $"{section}.authorities", authorities, content => CertificateFiles.Authorities(content, password), log);
        }
        if (revoked.Length > 0) _revoked = KeepLastValid($"{section}.revoked", revoked, RevokedCertificates.Parse, log);
    }

    /// <summary>True if configured CAs replace the machine's.</summary>
    public bool HasAuthorities => _authorities is not null;

    /// <summary>When the first of the configured CAs expires; null if there are none.</summary>
    public DateTime? FirstExpiry => _authorities?.Invoke().Min(static authority => authority.NotAfter);

    /// <summary>Returns the policy for building certificate chains.</summary>
    /// <param name="known">Intermediate certificates that may complete a chain.</param>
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

    /// <summary>Returns why a certificate is refused; null if it is accepted.</summary>
    /// <param name="certificate">The peer's certificate.</param>
    /// <param name="chain">Its chain, as far as it could be built.</param>
    /// <param name="errors">The errors that the TLS stack found.</param>
    public string? Refuses(X509Certificate2 certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (IsRevoked(certificate, chain)) return $"{Certificates.Name(certificate)} is revoked";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
            return $"{Certificates.Name(certificate)} does not match the host name";
        if (TrustAnchors.Apply(chain, errors, _revoked?.Invoke()) == SslPolicyErrors.None) return null;
        var reasons = TrustAnchors.Faults(chain).Select(static status => status.StatusInformation.Trim()).Distinct();
        return $"{Certificates.Name(certificate)} is not trusted: {string.Join("; ", reasons)}";
    }

    /// <summary>Builds a chain by the client port's rules, and returns why it is refused; null if it is not.</summary>
    public string? RefusesClient(X509Certificate2 certificate, X509Certificate2Collection known, DateTime at)
    {
        using var chain = new X509Chain { ChainPolicy = Policy(known) };
        chain.ChainPolicy.VerificationTime = at;
        if (!HasAuthorities) chain.ChainPolicy.ApplicationPolicy.Add(new Oid(KeyUsages.Client));
        var errors = chain.Build(certificate) ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors;
        return Refuses(certificate, chain, errors);
    }

    /// <summary>True if the certificate or a CA in its chain is revoked.</summary>
    public bool IsRevoked(X509Certificate2 certificate, X509Chain? chain) =>
        _revoked?.Invoke() is { } revoked
        && (revoked.Contains(certificate)
            || (chain is not null && chain.ChainElements.Any(element => revoked.Contains(element.Certificate))));

    private static Func<T> KeepLastValid<T>(string key, string path, Func<byte[], T> parse, LimitedLog log)
    {
        var read = CertificateFiles.Read(key, path, parse, warning =>
        {
            if (warning is not null) log.Warn(warning, warning);
        });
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
