using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Tries a TLS handshake with a server before DotNetty connects to it. DotNetty shuts the whole actor system down when an
/// outbound handshake fails.
/// </summary>
internal sealed class TlsProbe(TransportSettings settings, TlsSettings tls)
{
    private const string DotNettyNamespace = "Akka.Remote.Transport.DotNetty.";

    /// <summary>Returns the probe for an actor system, or null unless it uses DotNetty with TLS.</summary>
    public static TlsProbe? For(ActorSystem system)
    {
        var config = system.Settings.Config.GetConfig(TransportSettings.Path);
        if (config?.GetString("transport-class", "").StartsWith(DotNettyNamespace, StringComparison.Ordinal) != true) return null;
        try
        {
            var settings = TransportSettings.Read(config);
            return settings.Tls ? new TlsProbe(settings, TlsSettings.Read(config.GetConfig("ssl"), system.Settings)) : null;
        }
        catch (ConfigurationException)
        {
            // DotNetty either accepts these settings or has already reported them.
            return null;
        }
    }

    /// <summary>Returns why the handshake with a server failed, or null if it succeeded.</summary>
    public async Task<string?> RunAsync(Address server, ILoggingAdapter log, CancellationToken cancellationToken)
    {
        string? refusal = null;
        try
        {
            // DotNetty also tries only the first address.
            var addresses = await Sockets.ResolveAsync(server.Host, settings, cancellationToken).ConfigureAwait(false);
            var socket = await Sockets.ConnectAsync([addresses[0]], server.Port ?? 0, settings, cancellationToken)
                .ConfigureAwait(false);
            using var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            await stream.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = server.Host,
                    LocalCertificateSelectionCallback = tls.Mutual ? (_, _, _, _, _) => ClientCertificate()! : null,
                    RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                    {
                        if (Accepts(server, (X509Certificate2?)certificate, chain, errors, log)) return true;
                        refusal = certificate is null
                            ? "it presented no certificate"
                            : $"{Certificates.Name((X509Certificate2)certificate)} is not trusted";
                        return false;
                    },
                },
                cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (SendQueue.IsLost(e))
        {
            return refusal ?? e.GetBaseException().Message;
        }
    }

    private bool Accepts(Address server, X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, ILoggingAdapter log) =>
        tls.Validator?.Invoke(certificate, chain, server.ToString(), errors, log) ?? tls.RelevantErrors(errors) == SslPolicyErrors.None;

    private X509Certificate2? ClientCertificate()
    {
        try
        {
            return tls.Own?.Invoke().Certificate;
        }
        catch (Exception e) when (e is ConfigurationException or InvalidOperationException)
        {
            // A certificate folder or store is still being scanned. A server that requires a certificate is retried later.
            return null;
        }
    }
}
