using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// The certificate and chain that this process presents on a port. A renewed certificate is used from the next connection on;
/// if it is unusable, out of date or for another host, the previous one stays.
/// The log reports each certificate and its expiry.
/// </summary>
internal sealed class Certificates
{
    private static readonly TimeSpan ScanTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Func<OwnCertificate> _own;
    private readonly string _port;
    private readonly bool _asClient;
    private readonly ILoggingAdapter _log;
    private readonly LimitedLog _limited;
    private readonly TimeProvider _time;
    private OwnCertificate? _loaded;
    private SslStreamCertificateContext? _context;
    private (OwnCertificate Own, SslStreamCertificateContext Context)? _candidate;

    /// <param name="own">Returns the current certificate, as <see cref="TlsSettings.Own"/> does.</param>
    /// <param name="port">The name of the port in log messages.</param>
    /// <param name="asClient">True if it is also used as a client certificate.</param>
    /// <param name="log">The log.</param>
    /// <param name="time">The clock.</param>
    public Certificates(Func<OwnCertificate> own, string port, bool asClient, ILoggingAdapter log, TimeProvider time)
    {
        (_own, _port, _asClient, _log, _time) = (own, port, asClient, log, time);
        _limited = new LimitedLog(log, time);
    }

    /// <summary>The names and addresses that the settings give this port. A renewal must not lose one.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>Returns false if peers can accept a certificate despite a name mismatch in the handshake.</summary>
    public Func<X509Certificate2, bool> IsNameVerified { get; init; } = static _ => true;

    /// <summary>False for an application's remoting, whose certificate may lack <c>serverAuth</c>.</summary>
    public bool IsForServer { get; set; } = true;

    /// <summary>Why the last call of <see cref="Current"/> kept the old certificate; null if it did not.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Loads the certificate, and schedules a daily check of its expiry.</summary>
    /// <exception cref="ConfigurationException">The certificate cannot be used.</exception>
    public async Task StartAsync(IScheduler scheduler)
    {
        var since = _time.GetTimestamp();
        var recognizesPending = CertificateLookup.Requirement.Check(_log);
        while (true)
        {
            try
            {
                Current();
                break;
            }
            // Akka.NET scans a folder or a store in the background, and throws until it has finished.
            catch (ConfigurationException e) when (
                (recognizesPending ? CertificateLookup.IsPending(e) : e.InnerException is InvalidOperationException)
                && _time.GetElapsedTime(since) < ScanTimeout)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), _time).ConfigureAwait(false);
            }
        }
        var day = TimeSpan.FromDays(1);
        scheduler.Advanced.ScheduleRepeatedly(day, day, () => LogExpiry(onlyIfSoon: true));
    }

    /// <summary>The certificate for a new connection.</summary>
    /// <exception cref="ConfigurationException">No usable certificate has been loaded so far.</exception>
    public SslStreamCertificateContext Current()
    {
        lock (_lock)
        {
            try
            {
                var own = _own();
                if (_context is null || !ReferenceEquals(own, _loaded)) Load(own);
                Refusal = null;
            }
            catch (Exception e) when (e is ConfigurationException or InvalidOperationException or CryptographicException
                or ArgumentException or NotSupportedException)
            {
                if (_context is null) throw e as ConfigurationException ?? new ConfigurationException(e.Message, e);
                Refusal = e.Message;
                _limited.Warn(
                    Refusal, $"A new certificate for {_port} cannot be used, and the old one stays: {Refusal}");
            }
            return _context;
        }
    }

    /// <summary>The chain certificates stored with this one, which may also complete a peer's chain.</summary>
    public X509Certificate2Collection Others => _loaded?.Others ?? [];

    // A refused certificate is judged again for each connection, because it may become valid, or the old one expire.
    [MemberNotNull(nameof(_context))]
    private void Load(OwnCertificate own)
    {
        RefuseWrongUse(own.Certificate);
        if (_candidate is null || !ReferenceEquals(_candidate.Value.Own, own))
            _candidate = (own, SslStreamCertificateContext.Create(own.Certificate, own.Others, offline: true));
        var next = _candidate.Value.Context;
        if (_context is not null && CertificateRules.RefuseRenewal(
            CertificateRules.ChainOf(_context), CertificateRules.ChainOf(next), Hosts, _time.GetUtcNow(),
            IsNameVerified(own.Certificate)) is { } why)
        {
            throw new ConfigurationException($"{why}. Replace it before the next restart, which would use it.");
        }
        (_loaded, _context) = (own, next);
        LogExpiry(onlyIfSoon: false);
    }

    private void RefuseWrongUse(X509Certificate2 certificate)
    {
        if (!IsForServer && KeyUsages.IsApplication(certificate)) return;
        if (CertificateRules.RefuseUsage(certificate, _asClient) is { } why)
            throw new ConfigurationException($"{why}.");
    }

    private void LogExpiry(bool onlyIfSoon)
    {
        if (_loaded is not { Certificate: var certificate }) return;
        var left = certificate.NotAfter.ToUniversalTime() - _time.GetUtcNow().UtcDateTime;
        var until = CertificateRules.Text(certificate.NotAfter);
        if (left <= TimeSpan.Zero) _log.Warning("{0} of {1} has expired, on {2}: peers refuse it.", Name(certificate), _port, until);
        else if (left < CertificateRules.ExpiryWarning)
            _log.Warning("{0} of {1} expires in {2} days, on {3}.", Name(certificate), _port, (int)left.TotalDays, until);
        else if (!onlyIfSoon) _log.Info("{0} of {1} is valid until {2}.", Name(certificate), _port, until);
    }

    /// <summary>Describes a certificate for a message. The subject is truncated and its control characters are replaced.</summary>
    public static string Name(X509Certificate2 certificate)
    {
        var subject = ControlCharacters.Replace(certificate.Subject, '?');
        return $"The certificate \"{(subject.Length > 200 ? subject[..200] + "..." : subject)}\"";
    }
}
