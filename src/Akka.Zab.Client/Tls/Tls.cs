using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// The client and server side of the TLS handshake between actor systems. A failed handshake only fails its connection.
/// </summary>
internal sealed class Tls
{
    private readonly TlsSettings _settings;
    private readonly Certificates _certificates;
    private readonly Trust _trust;
    private readonly ILoggingAdapter _log;

    /// <exception cref="ConfigurationException">A setting is wrong; the message names it.</exception>
    public Tls(TlsSettings settings, ILoggingAdapter log, params string[] hosts)
    {
        if (settings.Own is null)
            throw new ConfigurationException(
                $"{TransportSettings.Path}.enable-ssl is on, but {TlsSettings.Path}.certificate.path is empty.");
        _settings = settings;
        _log = log;
        _certificates = new Certificates(settings.Own, "remoting", settings.Mutual, log, TimeProvider.System)
        {
            Hosts = hosts,
            IsNameVerified = IsNameVerified,
            IsForServer = false,
        };
        _trust = new Trust(
            TlsSettings.Path, settings.Authorities, settings.Revoked, new LimitedLog(log, TimeProvider.System),
            settings.AuthoritiesPassword);
    }

    public TlsSettings Settings => _settings;

    /// <summary>Runs inbound handshakes. No other port shares it, because the servers' own links need it.</summary>
    public SlowLane Handshakes { get; init; } = new("zab-remote-tls");

    /// <summary>
    /// True if a dialled peer may have an application's certificate, which names no host. Only a private CA vouches for
    /// that, and an application with a certificate for its host expects the same of its peers.
    /// </summary>
    private bool DialsApplications => _settings.Mutual && _trust.HasAuthorities
        && (_certificates.IsForServer || KeyUsages.IsApplication(_certificates.Current().TargetCertificate));

    /// <summary>Requires a server's certificate of this process. Call it before <see cref="StartAsync"/>.</summary>
    public void ActAsServer() => _certificates.IsForServer = true;

    /// <summary>Reads the certificate.</summary>
    /// <exception cref="ConfigurationException">The certificate cannot be used.</exception>
    public async Task StartAsync(ActorSystem system)
    {
        await _certificates.StartAsync(system.Scheduler).ConfigureAwait(false);
        TlsPorts.Of(system).Add("remoting", _certificates, _trust);
    }

    /// <summary>Performs the handshake on an inbound connection.</summary>
    /// <exception cref="AuthenticationException">The handshake failed; the message says why.</exception>
    public Task<(SslStream Stream, PeerCertificate? Peer)> AcceptAsync(
        Stream stream, string peer, CancellationToken cancellationToken)
    {
        // An application's callback may block, and would then hold up all handshakes.
        if (_settings.Validator is not null) return HandshakeAsync(stream, peer, AuthenticateAsync);
        var paced = new HandshakeStream(stream, stream);
        return HandshakeAsync(paced, peer, async (tls, check) =>
        {
            var ran = paced.RunAsync(Handshakes, () => AuthenticateAsync(tls, check), cancellationToken);
            if (!await ran.ConfigureAwait(false)) throw new OperationCanceledException(cancellationToken);
        });

        Task AuthenticateAsync(SslStream tls, RemoteCertificateValidationCallback check) =>
            tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = _certificates.Current(),
                    ClientCertificateRequired = _settings.Mutual,
                    CertificateChainPolicy = _trust.Policy(_certificates.Others),
                    RemoteCertificateValidationCallback = _settings.Mutual ? check : null,
                    // A resumed session would skip the chain and revocation checks.
                    AllowTlsResume = false,
                },
                cancellationToken);
    }

    /// <summary>Performs the handshake on an outbound connection.</summary>
    /// <exception cref="AuthenticationException">The handshake failed; the message says why.</exception>
    public Task<(SslStream Stream, PeerCertificate? Peer)> ConnectAsync(
        Stream stream, Address peer, CancellationToken cancellationToken) =>
        HandshakeAsync(stream, peer.ToString(), (tls, check) => tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions
            {
                TargetHost = peer.Host.Trim('[', ']'),
                ClientCertificateContext = _settings.Mutual ? _certificates.Current() : null,
                CertificateChainPolicy = _trust.Policy(_certificates.Others),
                RemoteCertificateValidationCallback = check,
                AllowTlsResume = false,
            },
            cancellationToken));

    private async Task<(SslStream, PeerCertificate?)> HandshakeAsync(
        Stream stream, string peer, Func<SslStream, RemoteCertificateValidationCallback, Task> authenticate)
    {
        string? refusal = null;
        PeerCertificate? presented = null;
        var tls = new SslStream(stream);
        try
        {
            await authenticate(tls, (_, any, chain, errors) =>
            {
                var certificate = (X509Certificate2?)any;
                presented = certificate is null ? null : Describe(certificate, chain);
                refusal = !tls.IsServer && presented is { IsApplication: true } && DialsApplications
                    ? presented.RefusalBy(_trust)
                    : Refuses(peer, tls.IsServer ? null : tls.TargetHostName, certificate, chain, errors);
                return refusal is null;
            }).ConfigureAwait(false);
            return (tls, presented);
        }
        catch (Exception e)
        {
            await tls.DisposeAsync().ConfigureAwait(false);
            if (e is OperationCanceledException) throw;
            throw new AuthenticationException(refusal ?? e.GetBaseException().Message);
        }
    }

    // Assumes that peers have the same settings. Any address may match a resolved name: asking DNS would block.
    private bool IsNameVerified(X509Certificate2 own) =>
        _settings is { ValidateHostname: true, Validator: null } && !KeyUsages.IsApplication(own)
        && !(_settings.MatchResolvedNames && own.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .Any(static names => names.EnumerateIPAddresses().Any()));

    private PeerCertificate Describe(X509Certificate2 certificate, X509Chain? chain) => new(certificate, chain)
    {
        // Both settings replace the check of the key usage, too.
        IsApplication = _settings is { Validator: null, SuppressValidation: false }
            && KeyUsages.IsApplication(certificate),
    };

    private string? Refuses(string peer, string? dialled, X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (_settings.Validator is { } validator)
        {
            return validator(certificate, chain, peer, TrustAnchors.Apply(chain, errors), _log)
                ? null
                : certificate is null ? "it presented no certificate"
                : $"{Certificates.Name(certificate)} was rejected by the application's validation callback";
        }
        if (certificate is null) return "it presented no certificate";
        errors = _settings.RelevantErrors(errors);
        if (_trust.Refuses(certificate, chain, errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) is { } refusal) return refusal;
        var isNamed = !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            || (_settings.MatchResolvedNames && dialled is not null
                && MatchesResolved(certificate, dialled, _settings.ReverseDnsLookup));
        return isNamed ? null : _trust.Refuses(certificate, chain, errors);
    }

    // The validation callback is synchronous, so DNS is asked only for a trusted certificate with another name.
    public static bool MatchesResolved(X509Certificate2 certificate, string host, bool reverses)
    {
        try
        {
            return IPAddress.TryParse(host, out var literal)
                ? reverses && certificate.MatchesHostname(Dns.GetHostEntry(literal).HostName)
                : Dns.GetHostAddresses(host).Any(address => certificate.MatchesHostname($"{address}"));
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }
}
