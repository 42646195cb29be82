using System.Collections.Immutable;
using Akka.Zab.Health;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>A server, as seen by the server that renders the page.</summary>
/// <param name="Id">The server id.</param>
/// <param name="Host">Its host name or address.</param>
/// <param name="Votes">True for a voter.</param>
/// <param name="IsUp">False if the diagnosis lists it as down.</param>
/// <param name="Last">Its last report; null if there was none.</param>
/// <param name="LastSeen">The time of that report.</param>
internal sealed record ServerView(
    int Id, string Host, bool Votes, bool IsUp, ServerStatistics? Last, DateTimeOffset? LastSeen)
{
    /// <summary>True if it is up, but its journal makes no progress.</summary>
    public bool IsStalled => IsUp && Last is { JournalStalledForMs: > 0 };
}

/// <summary>The ensemble at one moment, as one server sees it.</summary>
/// <param name="At">The time of the poll.</param>
/// <param name="Self">The server whose view this is.</param>
/// <param name="Leader">The leader's id; 0 if there is none.</param>
/// <param name="Epoch">The epoch.</param>
/// <param name="LeadsSince">The start of the leader's term; null if the leader has not reported it.</param>
/// <param name="Servers">The members, by id.</param>
/// <param name="Diagnosis">What is wrong.</param>
internal sealed record EnsembleState(
    DateTimeOffset At, int Self, int Leader, int Epoch, DateTimeOffset? LeadsSince, ImmutableArray<ServerView> Servers,
    Diagnosis Diagnosis)
{
    /// <inheritdoc cref="Diagnosis.Missing"/>
    public int Missing => Diagnosis.Missing;

    /// <summary>The findings, except those that <see cref="Warnings"/> lists with their details.</summary>
    public IEnumerable<Finding> Findings =>
        Diagnosis.Findings.Where(finding => !Warnings.Any(listed => listed.Warning.Title == finding.Title));

    /// <summary>The last zxid that <see cref="Self"/> has applied. That server need not be in <see cref="Servers"/>.</summary>
    public long Applied { get; init; }

    /// <summary>The ids of the servers that are down.</summary>
    public IEnumerable<int> Down => Servers.Where(static server => !server.IsUp).Select(static server => server.Id);

    /// <summary>The servers whose journal is stalled.</summary>
    public IEnumerable<ServerView> Stalled => Servers.Where(static server => server.IsStalled);

    /// <summary>The warnings of the servers that are up, urgent ones first. Equal warnings are listed once.</summary>
    public IEnumerable<(ServerWarning Warning, int[] Servers)> Warnings =>
        from server in Servers
        where server.IsUp
        from warning in server.Last?.Warnings ?? []
        group server.Id by warning into same
        orderby same.Key.IsUrgent descending
        select (same.Key, same.ToArray());

    /// <summary>The icon and colour of the status in the header: ok, warn or bad.</summary>
    public string Tone => Diagnosis.CanWrite == false ? "bad"
        : Diagnosis.CanWrite is null || Diagnosis.Findings.Count > 0 || Stalled.Any() || Warnings.Any() ? "warn" : "ok";

    public int Up => Servers.Count(static server => server.IsUp);

    /// <summary>True if too few voters are up.</summary>
    public bool HasNoQuorum => Missing > 0;

    /// <summary>Combines the servers' reports.</summary>
    /// <param name="at">The current time.</param>
    /// <param name="self">This server's own report.</param>
    /// <param name="ensemble">This server's configuration of the ensemble.</param>
    /// <param name="heard">The last report of each other server, and its time.</param>
    /// <param name="diagnosis">What is wrong.</param>
    public static EnsembleState Of(
        DateTimeOffset at, ServerStatistics self, Protocol.Ensemble ensemble,
        IReadOnlyDictionary<int, (ServerStatistics Report, DateTimeOffset At)> heard, Diagnosis diagnosis)
    {
        // A server that has only just found a leader does not know the leader's epoch yet.
        var leader = self.Serving ? self.Leader : 0;
        ServerStatistics? told(int server) => server == self.Server ? self
            : heard.TryGetValue(server, out var said) ? said.Report : null;
        bool isUp(int server) => !diagnosis.Down.Contains(server);
        var leaders = leader != 0 && isUp(leader) && told(leader) is { Role: ServerRole.Leading } found ? found : null;
        var servers = ensemble.Members.OrderBy(static member => member.Id).Select(member => new ServerView(
            member.Id, member.Host, ensemble.Votes(member.Id), isUp(member.Id), told(member.Id),
            member.Id == self.Server ? at : heard.TryGetValue(member.Id, out var said) ? said.At : null)).ToImmutableArray();
        return new EnsembleState(
            at, self.Server, leader, self.Epoch, leaders is null ? null : at - TimeSpan.FromMilliseconds(leaders.LeadsForMs), servers,
            diagnosis)
        {
            Applied = self.LastApplied,
        };
    }
}
