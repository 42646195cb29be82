using Akka.Actor;

namespace Akka.Zab.Server.Configuration;

/// <summary>Where a server that runs is reached, with the ports that it took.</summary>
/// <param name="Akka">Its actor system.</param>
/// <param name="Clients">ZooKeeper's clients.</param>
/// <param name="SecureClients">The same with TLS.</param>
/// <param name="Http">Its HTTP port; empty if it has none.</param>
internal sealed record ServerAddresses(Address Akka, string Clients, string SecureClients, string Http = "");

/// <summary>Says in a few lines what a server is: with whom it speaks, where it listens, who may do everything.</summary>
internal static class ServerSummary
{
    /// <summary>Which server it is, such as <c>server 1 of 3</c>.</summary>
    public static string Name(ZabSettings settings)
    {
        var (id, all) = (settings.ServerId, settings.Members.Count);
        return settings.Join.Count > 0 ? $"server {id}, to join an ensemble"
            : (id <= all ? $"server {id} of {all}" : all == 1 ? $"server {id}, alone" : $"server {id}, one of {all}")
                + (settings.Self.IsObserver ? " (observer)" : "");
    }

    /// <summary>The lines for a plan.</summary>
    /// <param name="plan">What the server is to be.</param>
    /// <param name="running">Where it is reached, if it runs.</param>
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
        yield return Line(
            "ZooKeeper clients",
            settings.ClientPortEnabled ? running?.Clients ?? $"{settings.ClientHost}:{settings.ClientPort}"
                : settings.TlsPort is null ? "no port" : "only with TLS");
        if (settings.TlsPort is { } tls)
            yield return Line(
                "clients with TLS",
                $"{running?.SecureClients ?? $"{tls.Host}:{tls.Port}"}, certificates {tls.ClientCertificates.ToString().ToLowerInvariant()}");
        if (settings.Admin is { } admin && running?.Http != "")
            yield return Line("HTTP", running?.Http ?? $"{admin.Host}:{admin.Port}");
        yield return Line("data", $"{settings.DataFolder}{(settings.Journal.ConnectionString.Length == 0 ? "" : $", and {Secrets.Shown(settings.Journal.ConnectionString)}")}");
        if (settings.Sessions.RequiredSchemes.Count > 0)
            yield return Line("login required", string.Join(" or ", settings.Sessions.RequiredSchemes));
        if (settings.Peer.Rules.MaxBytes is var limit and < long.MaxValue)
            yield return Line("tree", FormattableString.Invariant($"up to {limit / 1048576.0:0.##} MiB"));
        yield return Line("superusers", Superusers(plan));
        yield return $"  tick {settings.TickMs} ms, init-limit {settings.Peer.InitLimit}, sync-limit {settings.Peer.SyncLimit}, "
            + $"session timeout {settings.Sessions.MinTimeoutMs} to {settings.Sessions.MaxTimeoutMs} ms";
    }

    static string Superusers(ServerPlan plan)
    {
        var settings = plan.Settings;
        if (settings.Sessions.SkipAcl) return "everybody: akka.zab.acl.skip is on";
        var who = new List<string>();
        if (settings.Sessions.SuperDigest.Length > 0) who.Add($"digest {settings.Sessions.SuperDigest.Split(':')[0]}");
        if (settings.Sessions.SuperCertificate.Length > 0) who.Add($"the certificate {settings.Sessions.SuperCertificate}");
        if (settings.Sessions.Sasl is not null)
            who.AddRange(plan.SuperUsers.Select(user => $"sasl {user}"));
        return who.Count == 0 ? "nobody" : string.Join(", ", who);
    }

    static string Line(string name, string text) => $"  {name,-18} {text}";
}
