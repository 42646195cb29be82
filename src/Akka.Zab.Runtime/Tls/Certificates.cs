using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// The certificate that this process shows on a port, with its chain. A renewed one is used from the next connection on;
/// when it cannot be used, the one before stays. The log says which it is, and when it expires.
/// </summary>
internal sealed class Certificates
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";
    private const string AnyUse = "2.5.29.37.0";

    private static readonly TimeSpan SoonExpired = TimeSpan.FromDays(30);
    private static readonly TimeSpan SourcePatience = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Func<OwnCertificate> _own;
    private readonly string _port;
    private readonly bool _asClient;
    private readonly ILoggingAdapter _log;
    private readonly LimitedLog _limited;
    private readonly TimeProvider _time;
    private OwnCertificate? _known;
    private SslStreamCertificateContext? _shown;

    /// <param name="own">Gives the certificate, as <see cref="TlsSettings.Own"/> does.</param>
    /// <param name="port">Who shows it, as the log is to call it.</param>
    /// <param name="asClient">Whether it is shown to servers, too, where this process connects.</param>
    /// <param name="log">The log.</param>
    /// <param name="time">The clock.</param>
    public Certificates(Func<OwnCertificate> own, string port, bool asClient, ILoggingAdapter log, TimeProvider time)
    {
        (_own, _port, _asClient, _log, _time) = (own, port, asClient, log, time);
        _limited = new LimitedLog(log, time);
    }

    /// <summary>Reads the certificate for the first time; from then on, the log is told each day if it expires soon.</summary>
    /// <exception cref="ConfigurationException">It cannot be used; the message is one sentence.</exception>
    public async Task StartAsync(IScheduler scheduler)
    {
        var since = _time.GetTimestamp();
        while (true)
        {
            try
            {
                Current();
                break;
            }
            // A folder or a store is looked through in the background, and says so until that is done.
            catch (ConfigurationException e) when (
                e.Message.Contains("has not finished", StringComparison.Ordinal)
                && _time.GetElapsedTime(since) < SourcePatience)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(20), _time).ConfigureAwait(false);
            }
        }
        var day = TimeSpan.FromDays(1);
        scheduler.Advanced.ScheduleRepeatedly(day, day, () => TellExpiry(onlyIfSoon: true));
    }

    /// <summary>The certificate for a new connection.</summary>
    /// <exception cref="ConfigurationException">There is none that can be used, and never was.</exception>
    public SslStreamCertificateContext Current()
    {
        lock (_gate)
        {
            try
            {
                var own = _own();
                if (_shown is null || !ReferenceEquals(own, _known))
                {
                    RefuseWrongUse(own.Certificate);
                    _shown = SslStreamCertificateContext.Create(own.Certificate, own.Others, offline: true);
                    _known = own;
                    TellExpiry(onlyIfSoon: false);
                }
            }
            catch (Exception e) when (e is ConfigurationException or InvalidOperationException or CryptographicException
                or ArgumentException or NotSupportedException)
            {
                if (_shown is null) throw e as ConfigurationException ?? new ConfigurationException(e.Message, e);
                _limited.Warn("renewal", $"A new certificate for {_port} cannot be used, and the old one stays: {e.Message}");
            }
            return _shown;
        }
    }

    /// <summary>Those that were kept with the own one: a peer's may come from the same authority.</summary>
    public X509Certificate2Collection Others => _known?.Others ?? [];

    private void RefuseWrongUse(X509Certificate2 certificate)
    {
        var uses = certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>().FirstOrDefault()?.EnhancedKeyUsages
            .Cast<Oid>().Select(static use => use.Value).ToList();
        if (uses is null || uses.Contains(AnyUse)) return;
        if (!uses.Contains(ServerUse))
            throw new ConfigurationException(
                $"{Name(certificate)} cannot be used by a server: its extended key usage lacks serverAuth.");
        if (_asClient && !uses.Contains(ClientUse))
            throw new ConfigurationException(
                $"{Name(certificate)} is for servers only, and with mutual TLS this process shows it as a client, too: " +
                "its extended key usage lacks clientAuth. Have one issued with both, or set " +
                $"{TlsSettings.Path}.require-mutual-authentication = off on all members.");
    }

    private void TellExpiry(bool onlyIfSoon)
    {
        if (_known is not { Certificate: var certificate }) return;
        var left = certificate.NotAfter.ToUniversalTime() - _time.GetUtcNow().UtcDateTime;
        var until = certificate.NotAfter.ToUniversalTime().ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
        if (left <= TimeSpan.Zero) _log.Warning("{0} of {1} has expired, on {2}: peers refuse it.", Name(certificate), _port, until);
        else if (left < SoonExpired)
            _log.Warning("{0} of {1} expires in {2} days, on {3}.", Name(certificate), _port, (int)left.TotalDays, until);
        else if (!onlyIfSoon) _log.Info("{0} of {1} is valid until {2}.", Name(certificate), _port, until);
    }

    /// <summary>How messages call a certificate; its own words stay on one line.</summary>
    public static string Name(X509Certificate2 certificate)
    {
        var subject = string.Concat(certificate.Subject.Select(static c => char.IsControl(c) ? '?' : c));
        return $"The certificate \"{(subject.Length > 200 ? subject[..200] + "..." : subject)}\"";
    }
}
