using System.Globalization;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>Describes how a zoo.cfg key is converted.</summary>
/// <param name="Expected">The valid values, for error messages.</param>
/// <param name="Read">Returns the equivalent settings; null if the value is invalid.</param>
internal sealed record ZooKeeperKey(string Expected, Func<string, IReadOnlyList<(string Path, object Value)>?> Read);

/// <summary>Maps zoo.cfg keys to Akka.Zab settings.</summary>
internal static class ZooKeeperKeys
{
    const string Port = "akka.zab.client-port";
    const string Tls = $"{Port}.tls";
    const string Certificate = "akka.remote.dot-netty.tcp.ssl.certificate";

    const string Metrics = "has no counterpart: the HTTP port (admin.serverPort) serves /metrics";

    /// <summary>The keys that have a counterpart.</summary>
    public static IReadOnlyDictionary<string, ZooKeeperKey> All { get; } = new Dictionary<string, ZooKeeperKey>
    {
        ["tickTime"] = Time("akka.zab.tick-time"),
        ["initLimit"] = Number("akka.zab.init-limit"),
        ["syncLimit"] = Number("akka.zab.sync-limit"),
        ["dataDir"] = Text("akka.zab.data-dir"),
        ["minSessionTimeout"] = Timeout("akka.zab.session-timeout.min"),
        ["maxSessionTimeout"] = Timeout("akka.zab.session-timeout.max"),
        ["maxClientCnxns"] = Number($"{Port}.max-connections-per-address"),
        ["maxCnxns"] = Number($"{Port}.max-connections"),
        ["snapCount"] = Number("akka.zab.snapshot.every-transactions"),
        ["autopurge.snapRetainCount"] = Number("akka.zab.snapshot.keep"),
        ["jute.maxbuffer"] = new("a number of bytes", value => Bytes(value) is { } bytes ? [($"{Port}.max-request", $"{bytes}b")] : null),
        ["systemName"] = Text("akka.zab.system-name"),
        ["reconfigEnabled"] = Flag("akka.zab.reconfig"),
        ["localSessionsEnabled"] = Flag("akka.zab.sessions.local"),
        ["localSessionsUpgradingEnabled"] = Flag("akka.zab.sessions.local-upgrade"),
        ["readonlymode.enabled"] = Flag("akka.zab.read-only-mode"),
        ["extendedTypesEnabled"] = Flag("akka.zab.extended-types"),
        ["enforceQuota"] = Flag("akka.zab.enforce-quota"),
        ["skipACL"] = Flag("akka.zab.acl.skip"),
        ["znode.container.checkIntervalMs"] = Time("akka.zab.container.check-interval"),
        ["znode.container.maxNeverUsedIntervalMs"] = Time("akka.zab.container.max-never-used"),
        ["4lw.commands.whitelist"] = Texts("akka.zab.four-letter-words"),
        ["DigestAuthenticationProvider.enabled"] = Flag("akka.zab.acl.digest"),
        ["DigestAuthenticationProvider.superDigest"] = Text("akka.zab.acl.super-digest"),
        ["X509AuthenticationProvider.superUser"] = Text("akka.zab.acl.super-certificate"),
        ["admin.serverAddress"] = Text("akka.zab.admin.host"),
        ["admin.rateLimiterIntervalInMS"] = Time("akka.zab.admin.snapshot-interval"),
        ["superUser"] = Texts("akka.zab.sasl.super-users"),
        ["enforce.auth.schemes"] = Texts("akka.zab.acl.required-schemes"),
        ["sessionRequireClientSASLAuth"] = new(
            "true or false", value => ParseFlag(value) is { } flag ? flag ? [("akka.zab.acl.required-schemes", new[] { "sasl" })] : [] : null),
        ["allowSaslFailedClients"] = Flag("akka.zab.sasl.allow-failed"),
        ["kerberos.removeHostFromPrincipal"] = Flag("akka.zab.sasl.kerberos.remove-host"),
        ["kerberos.removeRealmFromPrincipal"] = Flag("akka.zab.sasl.kerberos.remove-realm"),
        ["sslQuorum"] = Flag("akka.remote.dot-netty.tcp.enable-ssl"),
        ["ssl.keyStore.location"] = KeyStore,
        ["ssl.keyStore.password"] = Text($"{Certificate}.password"),
        ["ssl.quorum.keyStore.location"] = KeyStore,
        ["ssl.quorum.keyStore.password"] = Text($"{Certificate}.password"),
        ["ssl.trustStore.location"] = new(
            "a file with PEM certificates, as \"keytool -exportcert -rfc\" writes them",
            value => value.Length == 0 || Path.GetExtension(value).ToLowerInvariant() is ".jks" or ".p12" or ".pfx" ? null : [($"{Tls}.authorities", value)]),
        ["ssl.clientAuth"] = new("need, want or none", value => value.ToLowerInvariant() switch
        {
            "need" => [($"{Tls}.client-certificates", "required")],
            "want" => [($"{Tls}.client-certificates", "optional")],
            "none" => [($"{Tls}.client-certificates", "none")],
            _ => null,
        }),
        // ZooKeeperFile reads these together with the server.N lines.
        ["clientPort"] = PortNumber,
        ["clientPortAddress"] = Address,
        ["secureClientPort"] = PortNumber,
        ["secureClientPortAddress"] = Address,
        ["dynamicConfigFile"] = new("a file", _ => []),
        ["quorumListenOnAllIPs"] = new("true or false", value => ParseFlag(value) is null ? null : []),
        // ZooKeeperFile combines these two.
        ["admin.serverPort"] = PortNumber,
        ["admin.enableServer"] = new("true or false", value => ParseFlag(value) is null ? null : []),
        // These are validated, but need no setting.
        ["enforce.auth.enabled"] = new("true or false", value => ParseFlag(value) is null ? null : []),
        ["standaloneEnabled"] = new("true or false", value => ParseFlag(value) is null ? null : []),
        ["peerType"] = new("participant or observer", value => value is "participant" or "observer" ? [] : null),
        ["electionAlg"] = new("a number", value => IsNumber(value) ? [] : null),
        ["ssl.trustStore.password"] = new("a password", _ => []),
    };

    /// <summary>The keys without a counterpart, each with the reason.</summary>
    public static IReadOnlyDictionary<string, string> Unsupported { get; } = new Dictionary<string, string>
    {
        ["dataLogDir"] = "has no counterpart: the journal is in dataDir, so put dataDir on the faster disk",
        ["autopurge.purgeInterval"] = "is not needed: old snapshots are deleted whenever a new one is written",
        ["forceSync"] = "has no counterpart: every write is on the disk before it is acknowledged",
        ["metricsProvider.className"] = Metrics,
        ["metricsProvider.httpHost"] = Metrics,
        ["metricsProvider.httpPort"] = Metrics,
        ["globalOutstandingLimit"] = "has no counterpart; akka.zab.max-outstanding-requests is the limit for one connection",
    };

    /// <summary>Returns a known key in ZooKeeper's capitalization, and any other key unchanged.</summary>
    public static string NameOf(string key) =>
        All.Keys.Concat(Unsupported.Keys).FirstOrDefault(known => known.Equals(key, StringComparison.OrdinalIgnoreCase)) ?? key;

    static ZooKeeperKey PortNumber => new("a whole number", value => IsNumber(value) ? [] : null);

    static ZooKeeperKey Address => new("a host name or an IP address", value => value.Length > 0 ? [] : null);

    static ZooKeeperKey KeyStore => new(
        "a PKCS #12 file, as \"keytool -importkeystore -deststoretype PKCS12\" makes from a JKS",
        value => value.Length == 0 || value.EndsWith(".jks", StringComparison.OrdinalIgnoreCase) ? null : [($"{Certificate}.path", value)]);

    static ZooKeeperKey Text(string path) => new("a non-empty string", value => value.Length > 0 ? [(path, value)] : null);

    static ZooKeeperKey Texts(string path) => new("a comma-separated list", value =>
        value.Length > 0 ? [(path, value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))] : null);

    static ZooKeeperKey Number(string path) => new("a whole number", value => IsNumber(value) ? [(path, value)] : null);

    static ZooKeeperKey Time(string path) => new("a number of milliseconds", value => IsNumber(value) ? [(path, $"{value}ms")] : null);

    static ZooKeeperKey Timeout(string path) => new(
        "a number of milliseconds", value => value == "-1" ? [(path, "auto")] : IsNumber(value) ? [(path, $"{value}ms")] : null);

    static ZooKeeperKey Flag(string path) => new(
        "true or false", value => ParseFlag(value) is { } flag ? [(path, flag ? "on" : "off")] : null);

    static bool IsNumber(string value) => long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    /// <summary>Parses true/yes and false/no; returns null otherwise.</summary>
    public static bool? ParseFlag(string value) => value.ToLowerInvariant() switch
    {
        "true" or "yes" => true,
        "false" or "no" => false,
        _ => null,
    };

    static long? Bytes(string value)
    {
        var isHex = value.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        return long.TryParse(
            isHex ? value.AsSpan(2) : value, isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.None,
            CultureInfo.InvariantCulture, out var bytes) ? bytes : null;
    }
}
