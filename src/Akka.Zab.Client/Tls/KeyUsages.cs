using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Client.Remoting;

/// <summary>Reads the extended key usage, which tells an application's certificate from a server's.</summary>
internal static class KeyUsages
{
    public const string Server = "1.3.6.1.5.5.7.3.1", Client = "1.3.6.1.5.5.7.3.2";

    private const string Any = "2.5.29.37.0";

    public static bool Allows(X509Certificate2 certificate, string usage) =>
        certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault() is not { } listed
        || listed.EnhancedKeyUsages.Cast<Oid>().Any(one => one.Value == usage || one.Value == Any);

    /// <summary>True if a certificate allows <c>clientAuth</c> but not <c>serverAuth</c>.</summary>
    public static bool IsApplication(X509Certificate2 certificate) =>
        Allows(certificate, Client) && !Allows(certificate, Server);
}
