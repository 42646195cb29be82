using Akka.Zab.History;
using static Akka.Zab.Display;

namespace Akka.Zab.Health;

/// <summary>Explains what is wrong with a server itself.</summary>
internal static class ServerFindings
{
    private const string WaitForFollower = "Wait until zab status shows it as a follower.";

    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(15);

    public static Finding? OfStorage(ServerState state)
    {
        var (id, delay) = (state.Id, Duration(state.StorageDelay));
        return state.Storage switch
        {
            StorageFault.DiskFull => new(
                FindingKind.DiskFull, [id], $"The disk of server {id} is full",
                "Free some space, but delete none of the server's databases. It continues by itself."),
            StorageFault.DatabaseUnreachable => new(
                FindingKind.DatabaseUnreachable, [id], $"Server {id} cannot reach its database",
                "Check that the database is up, is the primary, and accepts the server's login."),
            StorageFault.Stalled => new(
                FindingKind.JournalStalled, [id], $"Server {id} cannot write: its journal has been stalled for {delay}",
                state.HasDatabase
                    ? "Check whether its database is down, full or blocked, or waits for a standby."
                    : "Check whether its disk is hung or very slow. If writes fail, its log has the error."),
            StorageFault.Slow => new(
                FindingKind.JournalSlow, [id], $"The journal of server {id} is slow: each write takes {delay}",
                $"Check the latency of its {(state.HasDatabase ? "database" : "disk")}, and the machine's load."),
            _ => null,
        };
    }

    public static Finding NotMember(int id, Survey survey) => survey[id]?.Phase switch
    {
        ServerPhase.CatchingUp or ServerPhase.Loading => Copying(id),
        null when survey.Copying.Contains(id) => Copying(id),
        ServerPhase.Looking => new(
            FindingKind.NotMember, [id], $"Server {id} is not a member of the ensemble, and follows no leader",
            "If it is new, wait until it is a follower, and read its log if that lasts. If it was removed, stop it."),
        _ => new(
            FindingKind.NotMember, [id], $"Server {id} is not a member of the ensemble, and has no vote",
            "Once it is a follower, add it with zab members add; without reconfig, list it in every server's members. "
            + "If it was removed, stop it."),
    };

    /// <summary>Describes a server that does not know the members yet.</summary>
    public static Diagnosis OfJoining(ServerState state) => state switch
    {
        { Phase: ServerPhase.Loading } => new(null, $"Server {state.Id} is loading its data", "Wait until it serves."),
        { Phase: ServerPhase.CatchingUp or ServerPhase.Serving } => new(
            null, $"Server {state.Id} is copying the data from server {state.Leader}", WaitForFollower),
        { Leader: not 0 } => new(
            null, $"Server {state.Id} has found its leader, server {state.Leader}, and waits for its answer",
            "If that lasts, read the logs of both."),
        _ => new(
            null, $"Server {state.Id} is looking for its ensemble",
            "It has found no leader through akka.zab.join yet. If that lasts, check that those servers have one, "
            + "and check their addresses, the secret and TLS."),
    };

    /// <summary>Explains why a server does not serve, if no other finding does.</summary>
    public static Finding? OfPhase(ServerState state, int leader) => state switch
    {
        { Phase: ServerPhase.Loading } => new(
            FindingKind.CatchingUp, [state.Id], $"Server {state.Id} is loading its data", "Wait until it serves."),
        _ when leader == 0 || state.Serves => null,
        { Phase: ServerPhase.CatchingUp } => new(
            FindingKind.CatchingUp, [state.Id],
            state.Vote.HasVote()
                ? $"Server {state.Id} is catching up with the leader"
                : $"Server {state.Id} has no data of its own or has lost it, and is catching up with the leader",
            "It does not count towards the quorum yet, so stop no other server."),
        _ => new(
            FindingKind.Unexplained, [state.Id],
            $"Server {state.Id} has not followed the leader for {Duration(state.LeaderlessFor)}",
            "The cause is unknown. Read its log and the leader's."),
    };

    /// <summary>Explains a <see cref="Protocol.SingleServerWait"/>.</summary>
    public static Finding OfSingleServerWait(ServerState state) => new(
        FindingKind.StalledElection, [state.Id],
        $"The settings of server {state.Id} name no other voter, so it waits for an ensemble to contact it",
        "If it is a member of one, set akka.zab.join. " + state.Vote switch
        {
            VoteState.Lost => "Otherwise it has lost its data: stop it, and run 'zab restore' or 'zab begin'.",
            VoteState.Begins => "Otherwise it serves after akka.zab.single-server-wait.",
            _ => "Otherwise it starts a new ensemble after akka.zab.single-server-wait. For another id than 1, that "
                + "wait has no end by default: stop the server, and run 'zab begin'.",
        });

    public static Finding Awaited(int id) => new(
        FindingKind.CatchingUp, [id], $"Server {id} is catching up with the elected leader",
        "Stop no server, or the catch-up may start again.");

    private static Finding Copying(int id) => new(
        FindingKind.CatchingUp, [id], $"Server {id} is still copying the data, and has no vote", WaitForFollower);

    /// <summary>Describes what is over, but may explain a recent election or outage.</summary>
    public static IEnumerable<string> PastOf(ServerState state)
    {
        if (state.PausedAgo is { } paused && paused < Recent)
        {
            yield return $"{Duration(paused)} ago, the process of server {state.Id} resumed from a pause of "
                + $"{Duration(state.Pause)}.";
        }
        if (state.ReadmittedAgo is { } readmitted && readmitted < Recent)
        {
            yield return $"{Duration(readmitted)} ago, server {state.Id} caught up after a start without its data. "
                + "Unless it is new or replaced, or you restored a backup, find out why it lost its data.";
        }
    }
}
