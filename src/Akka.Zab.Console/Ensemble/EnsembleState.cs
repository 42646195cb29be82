using System.Collections.Immutable;
using Akka.Zab.Protocol;

namespace Akka.Zab.Pages.Ensemble;

/// <summary>A server, as seen by the server that renders the page.</summary>
/// <param name="Id">The server id.</param>
/// <param name="Host">Its host name or address.</param>
/// <param name="Votes">True for a voter.</param>
/// <param name="IsUp">True if it is connected to the leader, or answered the last poll.</param>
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
/// <param name="Spare">How many more servers may fail before writes stop; negative if they have stopped.</param>
/// <param name="Missing">How many voters must return to restore the quorum.</param>
internal sealed record EnsembleState(
    DateTimeOffset At, int Self, int Leader, int Epoch, DateTimeOffset? LeadsSince, ImmutableArray<ServerView> Servers, int Spare,
    int Missing)
{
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
    public string Tone => HasNoQuorum ? "bad"
        : Up < Servers.Length || Leader == 0 || Stalled.Any() || Warnings.Any() ? "warn" : "ok";

    public int Up => Servers.Count(static server => server.IsUp);

    /// <summary>True if too few voters are up.</summary>
    public bool HasNoQuorum => Missing > 0;

    /// <summary>Combines the servers' reports.</summary>
    /// <param name="at">The current time.</param>
    /// <param name="self">This server's own report.</param>
    /// <param name="ensemble">This server's configuration of the ensemble.</param>
    /// <param name="heard">The last report of each other server, and its time.</param>
    /// <param name="silent">The servers that did not answer the last poll.</param>
    public static EnsembleState Of(
        DateTimeOffset at, ServerStatistics self, Protocol.Ensemble ensemble,
        IReadOnlyDictionary<int, (ServerStatistics Report, DateTimeOffset At)> heard, IReadOnlySet<int> silent)
    {
        // A server that has only just found a leader does not know the leader's epoch yet.
        var leader = self.Serving ? self.Leader : 0;
        ServerStatistics? told(int server) => server == self.Server ? self
            : heard.TryGetValue(server, out var said) ? said.Report : null;
        var leaders = leader != 0 && !silent.Contains(leader) && told(leader) is { Role: ServerRole.Leading } found ? found : null;
        // The leader also reports learners that have no HTTP port. A server counts as up until a poll fails.
        bool isUp(int server) => server == self.Server || server == leader || !silent.Contains(server)
            || leaders?.Lags.Any(lag => lag.Server == server) == true;
        var servers = ensemble.Members.OrderBy(static member => member.Id).Select(member => new ServerView(
            member.Id, member.Host, ensemble.Votes(member.Id), isUp(member.Id), told(member.Id),
            member.Id == self.Server ? at : heard.TryGetValue(member.Id, out var said) ? said.At : null)).ToImmutableArray();
        var voters = servers.Where(static server => server is { Votes: true, IsUp: true }).Select(static server => server.Id).ToArray();
        var down = servers.Where(static server => server is { Votes: true, IsUp: false }).Select(static server => server.Id).ToArray();
        var healthy = voters.Except(servers.Where(static one => one.IsStalled).Select(static one => one.Id)).ToArray();
        return new EnsembleState(
            at, self.Server, leader, self.Epoch, leaders is null ? null : at - TimeSpan.FromMilliseconds(leaders.LeadsForMs), servers,
            // Having a leader proves that there is a quorum, even if this server cannot reach all of it.
            Math.Max(Quorums.Spare(ensemble.Quorum, healthy), leader == 0 ? -1 : 0),
            leader == 0 ? Quorums.Missing(ensemble.Quorum, voters, down) : 0)
        {
            Applied = self.LastApplied,
        };
    }
}

/// <summary>Computes how far an ensemble is from losing its quorum, or from regaining it.</summary>
internal static class Quorums
{
    /// <summary>Returns how many of these servers may fail in the worst case; -1 if they are not a quorum.</summary>
    public static int Spare(IQuorum quorum, int[] up)
    {
        var spare = -1;
        // Every subset is tried, because of weights and groups. That is affordable, as ensembles are small.
        while (spare < up.Length && spare < 4 && Subsets(up, up.Length - spare - 1).All(left => quorum.IsReachedBy(SetOf(left)))) spare++;
        return spare;
    }

    /// <summary>Returns the fewest servers that must return to form a quorum; 0 if there is one.</summary>
    public static int Missing(IQuorum quorum, int[] up, int[] down)
    {
        for (var back = 0; back <= down.Length; back++)
            if (Subsets(down, back).Any(returned => quorum.IsReachedBy(SetOf([.. up, .. returned])))) return back;
        return down.Length;
    }

    static ServerSet SetOf(IEnumerable<int> servers)
    {
        var set = default(ServerSet);
        foreach (var server in servers) set.Add(server);
        return set;
    }

    static IEnumerable<int[]> Subsets(int[] of, int size)
    {
        if (size == 0) return [[]];
        if (size < 0 || size > of.Length) return [];
        return Subsets(of[1..], size - 1).Select(rest => (int[])[of[0], .. rest]).Concat(Subsets(of[1..], size));
    }
}
