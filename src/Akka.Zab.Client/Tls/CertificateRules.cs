using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Akka.Zab.Client.Remoting;

/// <summary>Judges the dates, names and usage of a process's certificate. Findings lack the final period.</summary>
internal static class CertificateRules
{
    /// <summary>How long before an expiry the warnings begin.</summary>
    public static readonly TimeSpan ExpiryWarning = TimeSpan.FromDays(30);

    /// <summary>Returns a certificate and the intermediate CAs that are sent with it.</summary>
    public static X509Certificate2[] ChainOf(SslStreamCertificateContext context) =>
        [context.TargetCertificate, .. context.IntermediateCertificates];

    /// <summary>Describes the first certificate that is expired or not yet valid; null if there is none.</summary>
    public static string? OutOfDate(IEnumerable<X509Certificate2> chain, DateTimeOffset now) => chain
        .Select(one => one.NotAfter < now ? $"{Certificates.Name(one)} expired on {Text(one.NotAfter)}"
            : one.NotBefore > now ? $"{Certificates.Name(one)} is not valid before {Text(one.NotBefore)}"
            : null)
        .FirstOrDefault(static finding => finding is not null);

    /// <summary>Like <see cref="OutOfDate"/>, but also describes a certificate that expires soon.</summary>
    public static string? DateWarning(IReadOnlyCollection<X509Certificate2> chain, DateTimeOffset now) =>
        OutOfDate(chain, now)
        ?? (chain.MinBy(static one => one.NotAfter) is { } first && first.NotAfter - now < ExpiryWarning
            ? $"{Certificates.Name(first)} expires in {Days(first.NotAfter - now)}, on {Text(first.NotAfter)}"
            : null);

    /// <summary>Returns why a server cannot start with a certificate's extended key usage; null if it can.</summary>
    /// <param name="certificate">The server's certificate.</param>
    /// <param name="asClient">True if the server also presents it as a client certificate.</param>
    public static string? RefuseUsage(X509Certificate2 certificate, bool asClient)
    {
        var name = Certificates.Name(certificate);
        if (!KeyUsages.Allows(certificate, KeyUsages.Server))
            return $"{name} cannot be used by a server: its extended key usage lacks serverAuth";
        if (!asClient || KeyUsages.Allows(certificate, KeyUsages.Client)) return null;
        return $"{name} is for servers only, and with mutual TLS this process also presents it as a client "
            + "certificate: its extended key usage lacks clientAuth. Have one issued with both, or set "
            + $"{TlsSettings.Path}.require-mutual-authentication = off on all members";
    }

    /// <summary>Returns why a new certificate must not replace the current one; null if it may.</summary>
    /// <param name="current">The certificate in use, followed by its chain.</param>
    /// <param name="renewed">The new certificate, followed by its chain.</param>
    /// <param name="hosts">The names and addresses that the settings give this process.</param>
    /// <param name="now">The current time.</param>
    /// <param name="isNameVerified">False if peers can accept the new one despite a name mismatch.</param>
    public static string? RefuseRenewal(
        X509Certificate2[] current, X509Certificate2[] renewed, IReadOnlyList<string> hosts, DateTimeOffset now,
        bool isNameVerified)
    {
        var (old, next) = (current[0], renewed[0]);
        if (OutOfDate([old], now) is not null) return null;
        if (RefuseDates(current, renewed, now) is { } outOfDate) return outOfDate;
        if (hosts.FirstOrDefault(host => Serves(old, host) && !Serves(next, host)) is { } lost)
            return NotFor(next, [lost]);
        if (hosts.Any(host => Serves(next, host) && !(IsLoopback(host) && Serves(old, host)))) return null;

        // Only the current certificate tells which names clients use. Those of all servers may include localhost.
        var names = NamesOf(old);
        if (!names.All(IsLoopback) && !NamesOf(next).All(IsLoopback)) names.RemoveAll(IsLoopback);
        var isSameHost = names.Count == 0 || names.Exists(name => Serves(next, name))
            || NamesOf(next).Exists(name => !IsLoopback(name) && IsIssuedFor(old, name));
        return isSameHost ? null : NotFor(next, names);

        bool Serves(X509Certificate2 certificate, string host) =>
            isNameVerified ? Matches(certificate, host) : IsIssuedFor(certificate, host);
    }

    /// <summary>Like <see cref="RefuseRenewal"/>, but checks only the dates.</summary>
    public static string? RefuseDates(X509Certificate2[] current, X509Certificate2[] renewed, DateTimeOffset now)
    {
        var added = renewed.ExceptBy(current.Select(static one => one.Thumbprint), static one => one.Thumbprint);
        return OutOfDate([current[0]], now) is null ? OutOfDate(added, now) : null;
    }

    /// <summary>True if a certificate is valid for a host name, a wildcard or an IP address.</summary>
    /// <remarks>Windows and macOS do not use OpenSSL, so its limits could refuse a name that works there.</remarks>
    public static bool Matches(X509Certificate2 certificate, string host) =>
        OperatingSystem.IsLinux() && Uri.CheckHostName(host) == UriHostNameType.Dns
            ? certificate.MatchesHostname(host, allowWildcards: false) || OpenSslWildcards.Match(certificate, host)
            : IsIssuedFor(certificate, host);

    /// <summary>Says that a certificate lacks these hosts.</summary>
    public static string NotFor(X509Certificate2 certificate, IReadOnlyCollection<string> hosts) =>
        $"{Certificates.Name(certificate)} is for another host: it names "
        + $"{List(NamesOf(certificate).DefaultIfEmpty("none"))}, not {List(hosts)}"
        + (hosts.Any(host => IsIssuedFor(certificate, host))
            ? " (a wildcard needs at least two labels after it, and matches only letters, digits and hyphens)"
            : "");

    public static bool IsLoopback(string host) => IPAddress.TryParse(host, out var address)
        ? IPAddress.IsLoopback(address)
        : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    public static string Days(TimeSpan left) =>
        left.Days switch { 0 => "less than a day", 1 => "1 day", var days => $"{days} days" };

    public static string Text(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    /// <summary>Like <see cref="Matches"/>, but also accepts wildcards that a handshake may ignore.</summary>
    private static bool IsIssuedFor(X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) == UriHostNameType.Unknown
            ? NamesOf(certificate).Contains(host, StringComparer.OrdinalIgnoreCase)
            : certificate.MatchesHostname(host.Trim('[', ']'));

    /// <summary>Returns the alternative names, or else the common name if it looks like a host's.</summary>
    private static List<string> NamesOf(X509Certificate2 certificate)
    {
        if (certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().FirstOrDefault() is { } names)
            return [.. names.EnumerateDnsNames(), .. names.EnumerateIPAddresses().Select(static one => $"{one}")];
        var common = certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
        return IsLoopback(common) || (common.Contains('.') && !common.Contains(' ')) ? [common] : [];
    }

    private static string List(IEnumerable<string> names) =>
        ControlCharacters.Replace(string.Join(" or ", names.Take(10)), '?');
}
