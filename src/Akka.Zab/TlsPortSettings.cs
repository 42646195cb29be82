using Akka.Zab.Client;

namespace Akka.Zab;

/// <summary>Whether clients of the port with TLS show a certificate.</summary>
internal enum ClientCertificates
{
    /// <summary>They are not asked for one.</summary>
    None,

    /// <summary>They may; one that is shown must be good.</summary>
    Optional,

    /// <summary>They must.</summary>
    Required,
}

/// <summary>The port with TLS for ZooKeeper clients.</summary>
/// <param name="Host">The address to listen on.</param>
/// <param name="Port">0 takes a free one.</param>
/// <param name="ClientCertificates">Whether clients show one.</param>
/// <param name="Authorities">
/// A file of the CAs that are trusted to sign client certificates; empty for those of the machine.
/// </param>
/// <param name="Revoked">A file with lists of revoked certificates; empty for that of remoting.</param>
internal sealed record TlsPortSettings(
    string Host, int Port, ClientCertificates ClientCertificates, string Authorities, string Revoked)
{
    /// <summary>The password of <see cref="Authorities"/>, if that is a PKCS #12 file.</summary>
    public string AuthoritiesPassword { get; init; } = "";

    /// <summary>The file with the port's own certificate and key; empty for the certificate of remoting.</summary>
    public string Certificate { get; init; } = "";

    public string CertificatePassword { get; init; } = "";

    /// <summary>The setting <c>require-authorities</c>.</summary>
    public bool RequiresAuthorities { get; init; }

    /// <summary>Null if there is no such port.</summary>
    public static TlsPortSettings? Read(SettingsReader reader)
    {
        const string certificates = "client-port.tls.client-certificates";
        return reader.Flag("client-port.tls.enabled")
            ? new TlsPortSettings(
                reader.Host("client-port.tls.host"),
                reader.Int("client-port.tls.port", 0, 65535),
                reader.Text(certificates) switch
                {
                    "none" => ClientCertificates.None,
                    "optional" => ClientCertificates.Optional,
                    "required" => ClientCertificates.Required,
                    _ => throw reader.Wrong(certificates, "none, optional or required"),
                },
                reader.Text("client-port.tls.authorities"),
                reader.Text("client-port.tls.revoked"))
            {
                AuthoritiesPassword = reader.Text("client-port.tls.authorities-password"),
                RequiresAuthorities = reader.Flag("client-port.tls.require-authorities"),
                Certificate = reader.Text("client-port.tls.certificate.path"),
                CertificatePassword = reader.Text("client-port.tls.certificate.password"),
            }
            : null;
    }
}
