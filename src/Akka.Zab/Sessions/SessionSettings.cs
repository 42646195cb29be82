using System.Text;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Protocol;

namespace Akka.Zab.Sessions;

/// <summary>What the session registry and its sessions need to know.</summary>
/// <param name="ServerId">This server's id.</param>
/// <param name="TickMs">One tick, in milliseconds.</param>
/// <param name="MinTimeoutMs">The shortest session timeout that is granted, in milliseconds.</param>
/// <param name="MaxTimeoutMs">The longest session timeout that is granted, in milliseconds.</param>
internal sealed record SessionSettings(int ServerId, int TickMs, int MinTimeoutMs, int MaxTimeoutMs)
{
    /// <summary>Reads what <c>akka.zab</c> says of sessions, without logins by SASL.</summary>
    /// <param name="reader">The section.</param>
    /// <param name="serverId">This server's id.</param>
    /// <param name="tickMs">One tick, in milliseconds.</param>
    /// <exception cref="ConfigurationException">A setting is wrong; the message names it.</exception>
    public static SessionSettings Read(SettingsReader reader, int serverId, int tickMs)
    {
        var min = reader.MillisecondsOrAuto("session-timeout.min", 1, ExpiryQueue.LongestTimeoutMs) ?? 2 * tickMs;
        var max = reader.MillisecondsOrAuto("session-timeout.max", 1, ExpiryQueue.LongestTimeoutMs) ?? 20 * tickMs;
        if (max < min) throw reader.Wrong("session-timeout.max", $"at least session-timeout.min, which is {min}ms");
        var isLimitSet = !reader.Is("client-port.max-request", "auto");
        return new SessionSettings(serverId, tickMs, min, max)
        {
            LocalSessions = reader.Flag("sessions.local"),
            LocalSessionsUpgrade = reader.Flag("sessions.local-upgrade"),
            HoldMs = PeerSettings.ReadHoldMs(reader) ?? 0,
            Digest = reader.Flag("acl.digest"),
            SuperDigest = ReadSuperDigest(reader),
            SuperCertificate = reader.Text("acl.super-certificate"),
            SkipAcl = reader.Flag("acl.skip"),
            DenyOpen = reader.Flag("acl.deny-open"),
            MaxRequestBytes = isLimitSet
                ? (int)reader.Bytes("client-port.max-request", 1 << 10, 256 << 20)
                : ErrorDetails.DefaultRequestLimit,
            LimitsOnlyClientPort = !isLimitSet,
            MaxOutstandingRequests = reader.Int("max-outstanding-requests", 1, 1_000_000),
        };
    }

    /// <summary>Whether a session is known to its server only, until it becomes one of the ensemble's.</summary>
    public bool LocalSessions { get; init; }

    /// <summary>Whether a local session becomes one of the ensemble's when it needs that; otherwise it is refused.</summary>
    public bool LocalSessionsUpgrade { get; init; }

    /// <summary>The longest time that a connection is held while the server has no leader, in milliseconds; 0 for not at all.</summary>
    public int HoldMs { get; init; }

    /// <summary>Whether clients may authenticate with the scheme <c>digest</c>.</summary>
    public bool Digest { get; init; } = true;

    /// <summary>The id of <c>digest</c> whose owner may do everything; empty for none.</summary>
    public string SuperDigest { get; init; } = "";

    /// <summary>
    /// How often a session says that it was heard from, in milliseconds. What it hears sooner after the last time it
    /// keeps to itself, so a touch stands for so much time after it.
    /// </summary>
    public int TouchEveryMs => TickMs / ExpiryQueue.TouchesPerTick;

    /// <summary>How long the report before an expiry waits for the requests that this server has received.</summary>
    public TimeSpan ReportDelay => TimeSpan.FromMilliseconds(Math.Max(1, TickMs / 40));

    /// <summary>The subject of the certificate whose owner may do everything; empty for none.</summary>
    public string SuperCertificate { get; init; } = "";

    /// <summary>Who may log in with SASL; null if nobody may.</summary>
    public SaslSettings? Sasl { get; init; }

    /// <summary>Whether everybody may do everything, whatever the ACLs say.</summary>
    public bool SkipAcl { get; init; }

    /// <summary>As in <see cref="Tree.TreeRules.DenyOpen"/>.</summary>
    public bool DenyOpen { get; init; }

    /// <summary>A connection must be known by one of these schemes before it may do anything; empty for no rule.</summary>
    public IReadOnlyList<string> RequiredSchemes { get; init; } = [];

    /// <summary>An Akka client's requests that may be under way; what it has beyond that is refused.</summary>
    public int MaxOutstandingRequests { get; init; } = int.MaxValue;

    /// <summary>The size limit of a request, as ZooKeeper's protocol encodes it.</summary>
    public int MaxRequestBytes { get; init; } = int.MaxValue;

    /// <summary>True if Akka clients have a transaction's limit instead of <see cref="MaxRequestBytes"/>.</summary>
    public bool LimitsOnlyClientPort { get; init; }

    /// <summary>The connections of Akka clients in other processes at which new sessions are refused.</summary>
    public long MaxAkkaConnections { get; init; } = int.MaxValue;

    /// <summary>The sessions of the ensemble, with this server's local ones, at which new ones are refused.</summary>
    public long MaxSessions { get; init; } = int.MaxValue;

    /// <summary>Bytes in flight between this server and one Akka client in another process; 0 for the protocol's default.</summary>
    public int AkkaWindow { get; init; }

    /// <summary>
    /// How long the connection of a session is held, in milliseconds. If the server is cut off, the client needs the rest of its
    /// timeout to move to another one: a third may have passed since its last ping, and clients reconnect in a third.
    /// </summary>
    public int HoldMsFor(int timeoutMs) => HoldMs == PeerSettings.AutoHoldMs
        ? Math.Min(PeerSettings.LongestHoldMs, timeoutMs / 3)
        : Math.Min(HoldMs, timeoutMs / 5);

    private static string ReadSuperDigest(SettingsReader reader)
    {
        const string key = "acl.super-digest";
        var id = reader.Text(key);
        if (id.Length == 0) return id;
        // What an unset variable leaves of a password is no secret.
        if (id == DigestId.Of(Encoding.UTF8.GetBytes(id[..(id.IndexOf(':') + 1)])))
            throw reader.Error(key, "has the hash of an empty password");
        return id.AsSpan().Count(':') == 1
            ? id
            : throw reader.WrongSecret(key, "empty, or USER:HASH as in an ACL of the scheme digest");
    }
}
