using System.Globalization;
using Akka.Zab.Protocol;

namespace Akka.Zab.Server.Configuration.ZooCfg;

/// <summary>Describes how a zoo.cfg key is converted.</summary>
/// <param name="Expected">The valid values, for error messages.</param>
/// <param name="Read">Returns the equivalent settings; null if the value is invalid.</param>
internal sealed record ZooKeeperKey(string Expected, Func<string, IReadOnlyList<(string Path, object Value)>?> Read)
{
    /// <summary>Replaces a value that only ZooKeeper supports, and returns any other unchanged.</summary>
    public Func<string, string> Nearest { get; init; } = value => value;

    /// <summary>Limits a number to the range of its setting.</summary>
    public ZooKeeperKey Within(long min, long max) => this with
    {
        Nearest = value => ZooKeeperKeys.ParseNumber(value) is { } number && (number < min || number > max)
            ? $"{Math.Clamp(number, min, max)}"
            : value,
    };
}

/// <summary>Maps zoo.cfg keys to Akka.Zab settings.</summary>
internal static class ZooKeeperKeys
{
    private const string Port = "akka.zab.client-port";
    private const string Tls = $"{Port}.tls";

    private const string Metrics = "has no counterpart: the HTTP port (admin.serverPort) serves /metrics";
    private const string Secret = "has no counterpart: servers authenticate each other with akka.zab.secret";

    /// <summary>The keys that have a counterpart.</summary>
    public static IReadOnlyDictionary<string, ZooKeeperKey> All { get; } = new Dictionary<string, ZooKeeperKey>
    {
        ["tickTime"] = Time("akka.zab.tick-time"),
        ["initLimit"] = Number("akka.zab.init-limit").Within(1, 1000),
        ["syncLimit"] = Number("akka.zab.sync-limit").Within(1, 1000),
        ["dataDir"] = Text("akka.zab.data-dir"),
        ["minSessionTimeout"] = Timeout("akka.zab.session-timeout.min"),
        ["maxSessionTimeout"] = Timeout("akka.zab.session-timeout.max")
            .Within(long.MinValue, ExpiryQueue.LongestTimeoutMs),
        ["maxClientCnxns"] = Number($"{Port}.max-connections-per-address").Within(0, 1_000_000),
        ["maxCnxns"] = Number($"{Port}.max-connections").Within(0, 10_000_000),
        ["snapCount"] = Number("akka.zab.snapshot.every-transactions").Within(100, 1_000_000_000),
        ["autopurge.snapRetainCount"] = Number("akka.zab.snapshot.keep").Within(3, 100),
        ["jute.maxbuffer"] = new ZooKeeperKey(
            "a number of bytes",
            value => ParseNumber(value) is { } bytes ? [($"{Port}.max-request", $"{bytes}b")] : null)
            .Within(1 << 10, 256 << 20),
        ["systemName"] = Text("akka.zab.system-name"),
        ["reconfigEnabled"] = Flag("akka.zab.reconfig"),
        ["standaloneEnabled"] = Flag("akka.zab.report-standalone"),
        ["localSessionsEnabled"] = Flag("akka.zab.sessions.local"),
        ["localSessionsUpgradingEnabled"] = Flag("akka.zab.sessions.local-upgrade"),
        ["readonlymode.enabled"] = Flag("akka.zab.read-only-mode"),
        ["extendedTypesEnabled"] = Flag("akka.zab.extended-types"),
        ["enforceQuota"] = Flag("akka.zab.enforce-quota"),
        ["skipACL"] = Flag("akka.zab.acl.skip"),
        ["znode.container.checkIntervalMs"] = Time("akka.zab.container.check-interval").Within(100, 86_400_000),
        ["znode.container.maxNeverUsedIntervalMs"] = NeverUsed,
        ["4lw.commands.whitelist"] = Words,
        ["DigestAuthenticationProvider.enabled"] = Flag("akka.zab.acl.digest"),
        ["DigestAuthenticationProvider.superDigest"] = Text("akka.zab.acl.super-digest"),
        ["X509AuthenticationProvider.superUser"] = Text("akka.zab.acl.super-certificate"),
        ["admin.serverAddress"] = Text("akka.zab.admin.host"),
        ["admin.rateLimiterIntervalInMS"] = Time("akka.zab.admin.snapshot-interval").Within(0, 86_400_000),
        ["superUser"] = Texts("akka.zab.sasl.super-users"),
        ["allowSaslFailedClients"] = Flag("akka.zab.sasl.allow-failed"),
        ["kerberos.removeHostFromPrincipal"] = Flag("akka.zab.sasl.kerberos.remove-host"),
        ["kerberos.removeRealmFromPrincipal"] = Flag("akka.zab.sasl.kerberos.remove-realm"),
        ["sslQuorum"] = Flag("akka.remote.dot-netty.tcp.enable-ssl"),
        ["publicHostname"] = Text("akka.remote.dot-netty.tcp.public-hostname"),
        ["audit.enable"] = Flag("akka.zab.log.audit"),
        ["fsync.warningthresholdms"] = Time("akka.zab.log.slow-fsync").Within(1, 3_600_000),
        ["ssl.quorum.hostnameVerification"] = CheckedFlag,
        [ZooKeeperTls.ReverseLookup] = CheckedFlag,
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
        ["quorumListenOnAllIPs"] = CheckedFlag,
        // ZooKeeperFile combines these two.
        ["admin.serverPort"] = PortNumber,
        ["admin.enableServer"] = CheckedFlag,
        // ZooKeeperFile combines these three.
        ["sessionRequireClientSASLAuth"] = CheckedFlag,
        ["enforce.auth.enabled"] = CheckedFlag,
        ["enforce.auth.schemes"] = new("a comma-separated list", _ => []),
        // These are validated, but need no setting.
        ["peerType"] = new("participant or observer", value => value is "participant" or "observer" ? [] : null),
        ["electionAlg"] = new("a number", value => IsNumber(value) ? [] : null),
        ["serverCnxnFactory"] = new("a class name", _ => []),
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
        ["quorum.auth.enableSasl"] = Secret,
        ["quorum.auth.serverRequireSasl"] = Secret,
        ["quorum.auth.learnerRequireSasl"] = Secret,
        ["ssl.quorum.clientAuth"] = "is not needed: with sslQuorum, both servers of a connection present certificates",
        ["ssl.hostnameVerification"] = "has no counterpart: a client's certificate need not name its host",
        ["ssl.allowReverseDnsLookup"] = "is not needed: the client port never looks up a client's name",
        ["ssl.quorum.client.keyStore.location"] = "has no counterpart: a server also connects with the certificate of "
            + "ssl.quorum.keyStore, which must therefore allow client authentication",
        ["globalOutstandingLimit"] = "has no counterpart; akka.zab.max-outstanding-requests is the limit for one connection",
    };

    /// <summary>Returns a known key in ZooKeeper's capitalization, and any other key unchanged.</summary>
    public static string NameOf(string key) =>
        All.Keys.Concat(Unsupported.Keys).Concat(ZooKeeperStore.Keys)
            .FirstOrDefault(known => known.Equals(key, StringComparison.OrdinalIgnoreCase))
        ?? key;

    /// <summary>Explains a key that is not converted.</summary>
    public static string WhyIgnored(string key) => Unsupported.GetValueOrDefault(key) ?? key switch
    {
        _ when IsProvider(key) => "has no counterpart: digest, ip and x509 are built in, and for SASL the users or "
            + "the keytab of the JAAS file belong in akka.zab.sasl",
        _ when key.StartsWith("superUser.", StringComparison.OrdinalIgnoreCase) =>
            "is not read: list all superusers in akka.zab.sasl.super-users",
        _ => "has no counterpart in Akka.Zab",
    };

    public static bool IsProvider(string key) => key.StartsWith("authProvider", StringComparison.OrdinalIgnoreCase);

    private static ZooKeeperKey CheckedFlag => new("true or false", value => ParseFlag(value) is null ? null : []);

    // 0 means never. A time above the setting's range means that too, so that no container is deleted early.
    private static ZooKeeperKey NeverUsed => new(
        "a number of milliseconds",
        value => IsNumber(value) ? [(ServerPlan.MaxNeverUsed, value == "0" ? "off" : $"{value}ms")] : null)
    {
        Nearest = value => ParseNumber(value) switch
        {
            > 86_400_000 => "0",
            < 1000 and not 0 => "1000",
            _ => value,
        },
    };

    private static ZooKeeperKey PortNumber => new("a whole number", value => IsNumber(value) ? [] : null);

    private static ZooKeeperKey Address => new("a host name or an IP address", value => value.Length > 0 ? [] : null);

    // ZooKeeper ignores words that it does not know, and many files list some that it has dropped.
    private static ZooKeeperKey Words => new(
        "a comma-separated list", value => [("akka.zab.four-letter-words", Split(value))])
    {
        Nearest = value => Split(value).All(IsWord) ? value : string.Join(',', Split(value).Where(IsWord)),
    };

    private static bool IsWord(string word) => word == "*" || ServerPlan.KnownWords.Contains(word);

    public static string[] Split(string value) =>
        value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static ZooKeeperKey Text(string path) =>
        new("a non-empty string", value => value.Length > 0 ? [(path, value)] : null);

    private static ZooKeeperKey Texts(string path) =>
        new("a comma-separated list", value => value.Length > 0 ? [(path, Split(value))] : null);

    private static ZooKeeperKey Number(string path) =>
        new("a whole number", value => IsNumber(value) ? [(path, value)] : null);

    private static ZooKeeperKey Time(string path) =>
        new("a number of milliseconds", value => IsNumber(value) ? [(path, $"{value}ms")] : null);

    private static ZooKeeperKey Timeout(string path) => new(
        "a number of milliseconds", value => value == "-1" ? [(path, "auto")] : IsNumber(value) ? [(path, $"{value}ms")] : null);

    private static ZooKeeperKey Flag(string path) => new(
        "true or false", value => ParseFlag(value) is { } flag ? [(path, flag ? "on" : "off")] : null);

    private static bool IsNumber(string value) =>
        long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    /// <summary>Parses true/yes and false/no; returns null otherwise.</summary>
    public static bool? ParseFlag(string value) => value.ToLowerInvariant() switch
    {
        "true" or "yes" => true,
        "false" or "no" => false,
        _ => null,
    };

    /// <summary>Parses a decimal or hexadecimal number; returns null otherwise.</summary>
    public static long? ParseNumber(string value)
    {
        var isHex = value.StartsWith("0x", StringComparison.OrdinalIgnoreCase);
        return long.TryParse(
            isHex ? value.AsSpan(2) : value, isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.AllowLeadingSign,
            CultureInfo.InvariantCulture, out var number) ? number : null;
    }
}
