using Akka.Actor;

namespace Akka.Zab.Server.Configuration;

/// <summary>The addresses that a running server has bound.</summary>
/// <param name="Akka">The actor system's address.</param>
/// <param name="Clients">The ZooKeeper client port.</param>
/// <param name="SecureClients">The ZooKeeper client port with TLS.</param>
/// <param name="Http">Its HTTP port; empty if it has none.</param>
internal sealed record ServerAddresses(Address Akka, string Clients, string SecureClients, string Http = "");

/// <summary>Summarizes a server's peers, ports, storage and superusers, for <c>zab check</c> and the startup log.</summary>
internal static class ServerSummary
{
    /// <summary>Describes the server, such as <c>server 1 of 3</c>.</summary>
    public static string Name(ZabSettings settings)
    {
        var (id, all) = (settings.ServerId, settings.Members.Count);
        return settings.Join.Count > 0 ? $"server {id}, joining an ensemble"
            : (id <= all ? $"server {id} of {all}" : all == 1 ? $"server {id}, standalone" : $"server {id}, one of {all}")
                + (settings.Self.IsObserver ? " (observer)" : "");
    }

    /// <summary>Returns the lines of the summary.</summary>
    /// <param name="plan">The server's configuration.</param>
    /// <param name="running">The bound addresses; null if the server is not running.</param>
    public static IEnumerable<string> Of(ServerPlan plan, ServerAddresses? running = null)
    {
        var settings = plan.Settings;
        var others = settings.Members.Where(member => member.Id != settings.ServerId).ToArray();
        if (others.Length > 0)
            yield return Line("other servers", string.Join(", ", others.Select(other =>
                $"{other.Id} at {other.Address}{(other.IsObserver ? " (observer)" : "")}")));
        if (settings.Join.Count > 0) yield return Line("joins through", string.Join(", ", settings.Join));
        yield return Line("Akka", plan.HasRemoting
            ? $"{running?.Akka ?? plan.Address}, {(plan.IsEncrypted ? "with TLS" : "not encrypted")}"
            : "no remoting, so no Akka clients");
        if (plan.HasRemoting && plan.AkkaPort is { RequiresCertificates: true, HasMutualTls: false })
            yield return Line("Akka clients", "refused: clients need certificates, but Akka.Remote has no mutual TLS");
        yield return Line(
            "ZooKeeper clients",
            settings.ClientPortEnabled ? running?.Clients ?? $"{settings.ClientHost}:{settings.ClientPort}"
                : settings.TlsPort is null ? "no port" : "only with TLS");
        if (settings.TlsPort is { } tls)
            yield return Line(
                "clients with TLS",
                $"{running?.SecureClients ?? $"{tls.Host}:{tls.Port}"}, certificates "
                + $"{tls.ClientCertificates.ToString().ToLowerInvariant()}");
        if (settings.Admin is { } admin && running?.Http != "")
        {
            var isHttps = running?.Http.StartsWith("https:", StringComparison.Ordinal)
                ?? (plan.RequiresHttps && plan.HasCertificate);
            yield return Line(isHttps ? "HTTPS" : "HTTP", running?.Http ?? $"{admin.Host}:{admin.Port}");
        }
        var database = settings.Journal.ConnectionString;
        yield return Line(
            "data", $"{settings.DataFolder}{(database.Length == 0 ? "" : $", and {Secrets.Shown(database)}")}");
        if (settings.Backups is { } backups)
            yield return Line("backups", backups.Folder);
        if (settings.Sessions.RequiredSchemes.Count > 0)
            yield return Line("login required", string.Join(" or ", settings.Sessions.RequiredSchemes));
        if (settings.Peer.Rules.MaxBytes is var limit and < long.MaxValue)
            yield return Line("tree", FormattableString.Invariant($"up to {limit / 1048576.0:0.##} MiB"));
        yield return Line("superusers", Superusers(plan));
        if (settings.Peer.Failover is null && (settings.Members.Count > 1 || settings.Reconfigurable))
            yield return Line("failover", "off: a silent leader is replaced after sync-limit (see failover-after)");
        yield return $"  tick {settings.TickMs} ms, init-limit {settings.Peer.InitLimit}, sync-limit {settings.Peer.SyncLimit}, "
            + $"session timeout {settings.Sessions.MinTimeoutMs} to {settings.Sessions.MaxTimeoutMs} ms";
    }

    private static string Superusers(ServerPlan plan)
    {
        var settings = plan.Settings;
        if (settings.Sessions.SkipAcl) return "all clients: akka.zab.acl.skip is on";
        var who = new List<string>();
        if (settings.Sessions.SuperDigest.Length > 0) who.Add($"digest {settings.Sessions.SuperDigest.Split(':')[0]}");
        if (settings.Sessions.SuperCertificate.Length > 0) who.Add($"the certificate {settings.Sessions.SuperCertificate}");
        if (settings.Sessions.Sasl is not null)
            who.AddRange(plan.SuperUsers.Select(user => $"sasl {user}"));
        return who.Count == 0 ? "none" : string.Join(", ", who);
    }

    private static string Line(string name, string text) => $"  {name,-18} {text}";
}
