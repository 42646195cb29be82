using Akka.Zab.Client;

namespace Akka.Zab.TestKit.Probes;

/// <summary>
/// A message between a <see cref="ProbedPeer"/> and a <see cref="ServerProbe"/>. Probes speak a fixed version of the protocol,
/// so a peer sends them none of the messages that later versions add.
/// </summary>
public abstract record PeerMessage
{
    private protected PeerMessage()
    {
    }
}

/// <summary>Election, from any server: its candidate or, once it has decided, its leader.</summary>
/// <param name="Leader">The candidate's server id; 0 for none.</param>
/// <param name="LastZxid">The last transaction in the candidate's history.</param>
public sealed record Vote(int Leader, Zxid LastZxid = default) : PeerMessage
{
    /// <summary>The candidate's current epoch. The default is the epoch of <see cref="LastZxid"/>.</summary>
    public int Epoch { get; init; } = LastZxid.Epoch;

    /// <summary>The election round, from 1. A server starts a new round whenever it loses its leader.</summary>
    public long Round { get; init; } = 1;

    /// <summary>The sender's role. The default is <see cref="Protocol.ServerRole.Looking"/>.</summary>
    public Protocol.ServerRole Role { get; init; }
}

/// <summary>Discovery, from a follower or an observer: opens a new link to its leader.</summary>
/// <param name="AcceptedEpoch">The latest epoch that the sender has accepted.</param>
public sealed record FollowerInfo(int AcceptedEpoch) : PeerMessage;

/// <summary>Discovery, from the leader: proposes the new epoch.</summary>
/// <param name="Epoch">Greater than any epoch that a quorum has accepted.</param>
public sealed record LeaderInfo(int Epoch) : PeerMessage;

/// <summary>Discovery, from a follower: the new epoch is durable in its journal.</summary>
/// <param name="LastZxid">The last transaction in the follower's history.</param>
public sealed record AckEpoch(Zxid LastZxid = default) : PeerMessage
{
    /// <summary>The epoch whose history the follower holds. The default is the epoch of <see cref="LastZxid"/>.</summary>
    public int CurrentEpoch { get; init; } = LastZxid.Epoch;

    /// <summary>True if the follower may have accepted this epoch from another leader, so that it does not count for the quorum.</summary>
    public bool AlreadyAccepted { get; init; }
}

/// <summary>
/// Synchronisation, from the leader: the follower keeps its history. A <see cref="Proposal"/> follows for each
/// transaction that it lacks.
/// </summary>
/// <param name="After">The follower's last transaction.</param>
public sealed record Diff(Zxid After = default) : PeerMessage;

/// <summary>
/// Synchronisation, from the leader: the follower drops the end of its history. Proposals follow as after
/// <see cref="Diff"/>.
/// </summary>
/// <param name="To">The last transaction that stays.</param>
public sealed record Trunc(Zxid To) : PeerMessage;

/// <summary>
/// Synchronisation, from the leader: a snapshot replaces the follower's history. Proposals follow as after
/// <see cref="Diff"/>.
/// </summary>
/// <param name="LastZxid">The last transaction in the snapshot.</param>
public sealed record Snap(Zxid LastZxid) : PeerMessage;

/// <summary>Synchronisation, from the leader: the follower has been sent the whole history.</summary>
/// <param name="Epoch">The new epoch.</param>
/// <param name="LastZxid">The last transaction in that history.</param>
public sealed record NewLeader(int Epoch, Zxid LastZxid = default) : PeerMessage;

/// <summary>Synchronisation, from a follower: the leader's history and epoch are durable in its journal.</summary>
/// <param name="LastZxid">The last transaction in that history.</param>
public sealed record AckNewLeader(Zxid LastZxid = default) : PeerMessage;

/// <summary>Synchronisation, from the leader: a quorum holds its history, and the follower may serve clients.</summary>
/// <param name="Committed">The last committed transaction.</param>
public sealed record UpToDate(Zxid Committed = default) : PeerMessage;

/// <summary>
/// From the leader: a transaction. Before <see cref="NewLeader"/> it is part of the history, and gets no
/// <see cref="Ack"/>.
/// </summary>
/// <param name="Zxid">The transaction's id.</param>
/// <param name="Write">The write that it carries out; null for a transaction that changes no znode.</param>
public sealed record Proposal(Zxid Zxid, WriteRequest? Write = null) : PeerMessage;

/// <summary>Broadcast, from a follower: its journal holds every transaction up to this one.</summary>
/// <param name="Zxid">The last durable transaction.</param>
public sealed record Ack(Zxid Zxid) : PeerMessage;

/// <summary>Broadcast, from the leader: every transaction up to this one is committed.</summary>
/// <param name="Zxid">The last committed transaction.</param>
public sealed record Commit(Zxid Zxid) : PeerMessage;

/// <summary>Broadcast, from the leader to an observer: a committed transaction.</summary>
/// <param name="Zxid">The transaction's id.</param>
/// <param name="Write">The write that it carries out; null for a transaction that changes no znode.</param>
public sealed record Inform(Zxid Zxid, WriteRequest? Write = null) : PeerMessage;

/// <summary>From a follower: a write of one of its clients.</summary>
/// <param name="Write">The client's request.</param>
public sealed record ForwardedWrite(WriteRequest Write) : PeerMessage;

/// <summary>
/// From the leader: the result of a <see cref="ForwardedWrite"/> that gets no zxid, because it is invalid or a
/// <see cref="Sync"/>.
/// </summary>
/// <param name="Write">The client's request.</param>
/// <param name="Reply">An <see cref="ErrorReply"/>, a failed <see cref="MultiReply"/> or a <see cref="SyncReply"/>.</param>
public sealed record ForwardedReply(WriteRequest Write, Reply Reply) : PeerMessage;

/// <summary>From the leader: a heartbeat, twice per tick and whenever it must confirm that it still has a quorum.</summary>
public sealed record PeerPing : PeerMessage;

/// <summary>From a follower: answers every <see cref="PeerPing"/> so far.</summary>
public sealed record PeerPong : PeerMessage;

/// <summary>From either side: the link between leader and follower has ended. The follower looks for a leader again.</summary>
/// <param name="Reason">Text for the log. The peer's wording may change between releases.</param>
public sealed record LinkClosed(string Reason) : PeerMessage;
