using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>Gives a client on Akka.Remote the <c>x509</c> id that its certificate has on the client port.</summary>
internal sealed class CertificateLogins
{
    private readonly Func<Address, PeerCertificate?> _certificateAt;
    private readonly Func<LimitedLog, Trust> _readTrust;
    private Trust? _trust;

    private CertificateLogins(Func<Address, PeerCertificate?> certificateAt, Func<LimitedLog, Trust> readTrust) =>
        (_certificateAt, _readTrust) = (certificateAt, readTrust);

    /// <summary>Returns null if certificates identify nobody.</summary>
    /// <param name="remoting">The TLS settings of remoting; null for none.</param>
    /// <param name="port">The TLS client port; null for none.</param>
    /// <param name="certificateAt">Returns the certificate of the process that is connected at an address.</param>
    public static CertificateLogins? For(
        TlsSettings? remoting, TlsPortSettings? port, Func<Address, PeerCertificate?> certificateAt)
    {
        if (remoting is not { Mutual: true }) return null;
        // Remoting may trust other CAs than the client port, and those must not be able to name a superuser.
        if (port is { ClientCertificates: not ClientCertificates.None })
        {
            var revoked = port.Revoked.Length > 0 ? port.Revoked : remoting.Revoked;
            return new(certificateAt, log => new Trust(
                "akka.zab.client-port.tls", port.Authorities, revoked, log, port.AuthoritiesPassword));
        }
        return remoting.Authorities.Length == 0 ? null : new(certificateAt, log => new Trust(
            TlsSettings.Path, remoting.Authorities, remoting.Revoked, log, remoting.AuthoritiesPassword));
    }

    /// <summary>
    /// Adds the id of the process at the client's address. A forged sender gains nothing, because only that process
    /// is told the session's random name and link id.
    /// </summary>
    public AttachClient Identify(AttachClient attach, Address client, LimitedLog log)
    {
        var certificate = _certificateAt(client);
        return attach with
        {
            Certificate = certificate is null ? null : SubjectOf(certificate, client, log),
            Sink = new CertifiedSink(attach.Sink, () => ReferenceEquals(_certificateAt(client), certificate)),
        };
    }

    private string? SubjectOf(PeerCertificate certificate, Address client, LimitedLog log)
    {
        string? refusal;
        try
        {
            refusal = certificate.RefusalBy(_trust ??= _readTrust(log));
        }
        catch (ConfigurationException e)
        {
            refusal = e.Message;
        }
        if (refusal is null) return SubjectName.Of(certificate.Subject);
        log.Warn(
            certificate.Name,
            AuditLog.OneLine($"The client at {client} gets no x509 identity: {refusal.TrimEnd('.')}. ")
            + "For one, it needs a certificate that the client port accepts.");
        return null;
    }
}
