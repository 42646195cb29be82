using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// Opens a server's key stores and trust stores before it starts. One that is missing or unreadable is null.
/// </summary>
internal sealed class TlsStores(SectionSetting settings)
{
    public static readonly string[] Sections = [TlsSettings.Path, "akka.zab.client-port.tls"];

    private readonly List<SettingProblem> _faults = [];

    /// <summary>Explains each store that exists but cannot be read, for example because its password is wrong.</summary>
    public static List<SettingProblem> Faults(SectionSetting settings)
    {
        var stores = new TlsStores(settings);
        foreach (var section in Sections)
        {
            stores.OpenOwn(section);
            stores.OpenAuthorities(section);
            stores.OpenRevoked(section);
        }
        return stores._faults;
    }

    public OwnCertificate? OpenOwn(string section) => Open($"{section}.certificate.path", content =>
        CertificateFiles.Own(content, GivenFiles.Text(settings, $"{section}.certificate.password"), default));

    public X509Certificate2Collection? OpenAuthorities(string section) => Open($"{section}.authorities", content =>
        CertificateFiles.Authorities(content, GivenFiles.Text(settings, $"{section}.authorities-password")));

    public RevokedCertificates? OpenRevoked(string section) => Open($"{section}.revoked", RevokedCertificates.Parse);

    private T? Open<T>(string key, Func<byte[], T> parse) where T : class
    {
        var path = GivenFiles.Text(settings, key);
        try
        {
            return File.Exists(path) ? CertificateFiles.Read(key, path, parse)() : null;
        }
        catch (ConfigurationException e)
        {
            _faults.Add(Refusals.Problem(e));
            return null;
        }
    }
}
