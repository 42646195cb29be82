using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.ZooKeeper.Connections;

namespace Akka.Zab.Server.Configuration;

/// <summary>
/// Finds the certificates that a server's peers or clients would refuse. Their settings are unknown, so a finding is a
/// warning, except for an expired certificate with mutual TLS between servers, and one with which the server itself
/// would not start.
/// </summary>
internal sealed class CertificateCheck
{
    private const string Remoting = TlsSettings.Path, ClientPort = "akka.zab.client-port.tls";

    private readonly List<string> _problems = [], _warnings = [];
    private readonly ServerPlan _plan;
    private readonly DateTimeOffset _now;

    private CertificateCheck(ServerPlan plan, DateTimeOffset now) => (_plan, _now) = (plan, now);

    /// <summary>Adds the findings to the result of checking the settings.</summary>
    public static ServerCheck AddTo(ServerCheck check, DateTimeOffset now)
    {
        if (check.Plan is not { } plan) return check;
        var found = new CertificateCheck(plan, now);
        found.CheckPorts();
        return check with
        {
            Problems = [.. check.Problems, .. found._problems.Distinct()],
            Warnings = [.. check.Warnings, .. found._warnings.Except(found._problems)],
        };
    }

    private void CheckPorts()
    {
        var (settings, shared) = (_plan.Settings, ReadOwn(Remoting));
        if (_plan is { HasRemoting: true, IsEncrypted: true })
        {
            CheckAuthorities(Remoting);
            if (shared is not null && Try(() => TlsSettings.Read(_plan.Config.GetConfig(Remoting), null)) is { } tls)
                CheckForPeers(shared, tls);
        }
        if (settings.TlsPort is { } port)
        {
            CheckAuthorities(ClientPort);
            if (port.Certificate.Length > 0) CheckForClients(ClientPort, ReadOwn(ClientPort), port.Host, []);
            else CheckForClients(Remoting, shared, port.Host, []);
        }
        if (settings.Admin is { } admin && _plan.RequiresHttps)
            CheckForClients(Remoting, shared, admin.Host, admin.Names);
    }

    private void CheckForPeers(X509Certificate2[] chain, TlsSettings tls)
    {
        var (own, host) = (chain[0], _plan.Address.Host!);
        var hasPeers = _plan.Settings.Members.Count > 1 || _plan.Settings.Join.Count > 0;
        var isFatal = hasPeers && tls is { Mutual: true, SuppressValidation: false } && own.NotAfter < _now;
        CheckUsage(Remoting, own, tls.Mutual);
        CheckDates(Remoting, chain, isFatal ? _problems : _warnings);
        if (tls.ValidateHostname && !CertificateRules.Matches(own, host)
            && !(tls.MatchResolvedNames && Tls.MatchesResolved(own, host, tls.ReverseDnsLookup)))
        {
            WarnOfHost(Remoting, own, [host]);
        }
        if (!tls.SuppressValidation && Try(() => Distrust(chain, tls)) is { } why)
        {
            var trusted = tls.Authorities.Length > 0 ? tls.Authorities : "this machine's trust store";
            _warnings.Add(Finding(
                $"{Remoting}.certificate.path",
                $"{why.TrimEnd('.')}. Servers that trust the CAs in {trusted} refuse it. Its CA is \"{own.Issuer}\"."));
        }
    }

    private void CheckForClients(
        string section, X509Certificate2[]? chain, string listenHost, IEnumerable<string> names)
    {
        if (chain is null) return;
        CheckUsage(section, chain[0], asClient: false);
        CheckDates(section, chain, _warnings);
        var hosts = TlsOptions.HostsOf(_plan.Settings.Self, listenHost);
        if (hosts.Any(CertificateRules.IsLoopback)) names = names.Concat(["localhost", "127.0.0.1", "::1"]);
        if (hosts.Length > 0 && !hosts.Concat(names).Any(host => CertificateRules.Matches(chain[0], host)))
            WarnOfHost(section, chain[0], hosts);
    }

    private void CheckUsage(string section, X509Certificate2 own, bool asClient)
    {
        if (CertificateRules.RefuseUsage(own, asClient) is { } why)
            _problems.Add(Finding($"{section}.certificate.path", $"{why}."));
    }

    private void CheckDates(string section, X509Certificate2[] chain, List<string> findings)
    {
        if (CertificateRules.DateWarning(chain, _now) is { } warning)
            findings.Add(Finding($"{section}.certificate.path", $"{warning}. Replace it."));
    }

    private void WarnOfHost(string section, X509Certificate2 own, string[] hosts) => _warnings.Add(Finding(
        $"{section}.certificate.path",
        $"{CertificateRules.NotFor(own, hosts)}. Peers and clients that verify that name refuse it."));

    private void CheckAuthorities(string section)
    {
        var key = $"{section}.authorities";
        Read($"{section}.revoked", RevokedCertificates.Parse);
        var all = Read(key, content => CertificateFiles.Authorities(content, Text($"{key}-password")));
        if (all is null) return;
        if (CertificateRules.DateWarning([.. all], _now) is { } warning)
            _warnings.Add(Finding(key, $"{warning}. Replace this CA, or remove it if it is unused."));
        _warnings.AddRange(
            from issuing in all
            where CertificateFiles.IsAuthority(issuing) && !TrustAnchors.IsRoot(issuing)
                && all.Any(above => above.Subject == issuing.Issuer)
            select Finding(
                key,
                $"the file has the CA \"{issuing.Subject}\" and also its issuer \"{issuing.Issuer}\", whose other CAs "
                + "can therefore issue any identity. Remove the issuer, unless you trust them all."));
    }

    /// <summary>Validates the certificate as a peer with the same settings would, apart from its dates.</summary>
    private static string? Distrust(X509Certificate2[] own, TlsSettings tls)
    {
        var log = new LimitedLog(NoLogger.Instance, TimeProvider.System);
        var trust = new Trust(Remoting, tls.Authorities, tls.Revoked, log, tls.AuthoritiesPassword);
        using var chain = new X509Chain { ChainPolicy = trust.Policy([.. own[1..]]) };
        chain.ChainPolicy.VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid;
        var errors = chain.Build(own[0]) ? SslPolicyErrors.None : SslPolicyErrors.RemoteCertificateChainErrors;
        return trust.Refuses(own[0], chain, errors);
    }

    /// <summary>Reads a file's certificate and chain, or those of the newest valid certificate in a folder.</summary>
    private X509Certificate2[]? ReadOwn(string section) => Try(() =>
    {
        var (path, password) = (Text($"{section}.certificate.path") ?? "", Text($"{section}.certificate.password"));
        var own = Directory.Exists(path)
            ? Newest([.. CertificateFiles.InFolder(path, password, default), .. WithKeyFiles(path, password)])
            : Read($"{section}.certificate.path", content => CertificateFiles.Own(content, password, default));
        return own is null
            ? null
            : CertificateRules.ChainOf(SslStreamCertificateContext.Create(own.Certificate, own.Others, offline: true));
    });

    /// <summary>Reads the certificates whose key is in a separate file, as in tls.crt and tls.key.</summary>
    private static IEnumerable<X509Certificate2> WithKeyFiles(string folder, string? password) =>
        from file in Directory.EnumerateFiles(folder)
        let key = Path.ChangeExtension(file, ".key")
        where key != file && File.Exists(key)
        let own = Try(() => CertificateFiles.Own(
            [.. File.ReadAllBytes(file), (byte)'\n', .. File.ReadAllBytes(key)], password, default))
        where own is not null
        select own.Certificate;

    private OwnCertificate? Newest(X509Certificate2Collection all) => all.Where(static one => one.HasPrivateKey)
        .MaxBy(one => (CertificateRules.OutOfDate([one], _now) is null, one.NotBefore)) is { } newest
        ? new OwnCertificate(newest, all)
        : null;

    private T? Read<T>(string key, Func<byte[], T> parse) where T : class =>
        Try(CertificateFiles.Read(key, Text(key) ?? "", parse, warning =>
        {
            if (warning is not null) _warnings.Add(_plan.Given.WithLocation(new(warning, key)));
        }));

    private string? Text(string key) => GivenFiles.Text(_plan.Given.Settings, key);

    private string Finding(string key, string text) => _plan.Given.WithLocation(SettingProblem.About(key, text));

    /// <summary>Returns null for a missing or unreadable file, which <see cref="ServerCheck"/> reports.</summary>
    private static T? Try<T>(Func<T?> read) where T : class
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is ConfigurationException or CryptographicException or IOException
            or UnauthorizedAccessException or NotSupportedException or ArgumentException)
        {
            return null;
        }
    }
}
