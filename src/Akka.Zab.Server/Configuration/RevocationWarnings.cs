using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// Finds the revocation lists that belong to no CA of any port. Peers may send an intermediate CA that no file has, so
/// such a list can still be right.
/// </summary>
internal static class RevocationWarnings
{
    public static IEnumerable<string> Find(GivenSettings given)
    {
        var known = new Lazy<CertificateIssuer[]>(
            () => [.. TlsStores.Sections.SelectMany(section => AuthoritiesOf(given.Settings, section))]);
        return
            from section in TlsStores.Sections
            let lists = Read(given.Settings, $"{section}.revoked", RevokedCertificates.Parse)
            from issuer in lists?.Issuers ?? []
            where !known.Value.Any(issuer.IsSameAs)
            select given.WithLocation(
                $"{section}.revoked: a list is from \"{issuer.Name.Name}\", which is none of the configured CAs. "
                + "That is fine for an intermediate CA. Otherwise the list revokes nothing.");
    }

    private static IEnumerable<CertificateIssuer> AuthoritiesOf(SectionSetting settings, string section)
    {
        var trusted = Read(settings, $"{section}.authorities", content =>
            CertificateFiles.Authorities(content, GivenFiles.Text(settings, $"{section}.authorities-password")));
        var own = Read(settings, $"{section}.certificate.path", content =>
            CertificateFiles.Own(content, GivenFiles.Text(settings, $"{section}.certificate.password"), default));
        X509Certificate2[] chain = own is null ? [] : [own.Certificate, .. own.Others];
        return (trusted ?? []).Select(CertificateIssuer.Self).Concat(chain.Select(CertificateIssuer.Of));
    }

    /// <summary>Returns null for a missing or unreadable file, which is reported elsewhere.</summary>
    private static T? Read<T>(SectionSetting settings, string key, Func<byte[], T> parse) where T : class
    {
        try
        {
            var path = GivenFiles.Text(settings, key);
            return File.Exists(path) ? CertificateFiles.Read(key, path, parse)() : null;
        }
        catch (ConfigurationException)
        {
            return null;
        }
    }
}
