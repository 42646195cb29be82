using Akka.Configuration;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>Opens a server's key stores and trust stores before it starts.</summary>
internal static class TlsStores
{
    public static readonly string[] Sections = [TlsSettings.Path, "akka.zab.client-port.tls"];

    /// <summary>Explains each store that exists but cannot be read, for example because its password is wrong.</summary>
    public static List<string> Faults(SectionSetting settings)
    {
        var faults = new List<string>();
        foreach (var section in Sections)
        {
            Open($"{section}.certificate.path", $"{section}.certificate.password", (content, password) => CertificateFiles.Own(content, password, default));
            Open($"{section}.authorities", $"{section}.authorities-password", CertificateFiles.Authorities);
            Open($"{section}.revoked", "", static (content, _) => RevokedCertificates.Parse(content));
        }
        return faults;

        void Open(string key, string passwordKey, Func<byte[], string?, object> parse)
        {
            var path = GivenFiles.Text(settings, key);
            try
            {
                if (File.Exists(path)) CertificateFiles.Read(key, path, content => parse(content, GivenFiles.Text(settings, passwordKey)))();
            }
            catch (ConfigurationException e)
            {
                faults.Add(Refusals.Sentence(e));
            }
        }
    }
}
