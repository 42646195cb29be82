using Akka.Configuration;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Tree;

namespace Akka.Zab.Hosting;

/// <summary>Decides whether the TLS client port's demand for certificates keeps anybody out.</summary>
internal static class ClientPortRules
{
    /// <summary>Explains that a certificate of any public CA would meet the demand; null if none can, or may.</summary>
    /// <param name="config">The configuration of the actor system.</param>
    /// <param name="settings">The member's settings.</param>
    public static string? MissingAuthorities(Config config, ZabSettings settings) =>
        settings.TlsPort is { RequiresAuthorities: true, Authorities: "" } port && Demands(port, settings)
        && !config.GetBoolean($"{TlsSettings.Path}.suppress-validation")
            ? "akka.zab.client-port.tls.authorities is empty, so the port would admit a client certificate of any "
                + "public CA. Set it to a file with the CA that issues your clients' certificates. To trust all CAs "
                + "of this machine, set akka.zab.client-port.tls.require-authorities = off."
            : null;

    private static bool Demands(TlsPortSettings port, ZabSettings settings) => port.ClientCertificates switch
    {
        ClientCertificates.Required => true,
        ClientCertificates.Optional => settings.Sessions.RequiredSchemes.Contains(Identities.X509),
        _ => false,
    };
}
