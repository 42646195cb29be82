using System.Security.Cryptography.X509Certificates;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// Finds the revocation lists that belong to no CA of any port. Peers may send an intermediate CA that no file has, so
/// such a list can still be right.
/// </summary>
internal static class RevocationWarnings
{
    public static IEnumerable<string> Find(GivenSettings given)
    {
        var stores = new TlsStores(given.Settings);
        var known = new Lazy<CertificateIssuer[]>(
            () => [.. TlsStores.Sections.SelectMany(section => AuthoritiesOf(stores, section))]);
        return
            from section in TlsStores.Sections
            from issuer in stores.OpenRevoked(section)?.Issuers ?? []
            where !known.Value.Any(issuer.IsSameAs)
            select given.WithLocation(SettingProblem.About($"{section}.revoked",
                $"a list is from \"{issuer.Name.Name}\", which is none of the configured CAs. "
                + "That is fine for an intermediate CA. Otherwise the list revokes nothing."));
    }

    private static IEnumerable<CertificateIssuer> AuthoritiesOf(TlsStores stores, string section)
    {
        var trusted = stores.OpenAuthorities(section) ?? [];
        X509Certificate2[] chain = stores.OpenOwn(section) is { } own ? [own.Certificate, .. own.Others] : [];
        return trusted.Select(CertificateIssuer.Self).Concat(chain.Select(CertificateIssuer.Of));
    }
}
