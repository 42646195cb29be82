using Akka.Zab.History;

namespace Akka.Zab.Protocol;

/// <summary>
/// A server's vote. Idempotent: it says how things stand with the sender, may be lost or repeated, and is sent again
/// while the sender is looking for a leader.
/// </summary>
/// <param name="Sender">The server that says so.</param>
/// <param name="State">What the sender does.</param>
/// <param name="Round">The election that the sender takes or last took part in.</param>
/// <param name="Vote">Whom it votes for or, when it is not looking any more, whom it follows.</param>
/// <param name="Version">The version of the last configuration of the ensemble in its history.</param>
/// <param name="Config">
/// That configuration in ZooKeeper's text, to one that does not have it; otherwise null. See
/// <see cref="Membership.MembersForHint"/>.
/// </param>
/// <param name="Settled">The version of the last configuration that it knows to be committed.</param>
/// <param name="IsAnswer">
/// Whether this answers a server that is looking. Of an answer only a vote that differs is worth another one; two that
/// have nothing to vote on would never end.
/// </param>
internal sealed record Notification(
    int Sender, ServerRole State, long Round, Vote Vote, long Version = 0, string? Config = null,
    long Settled = 0, bool IsAnswer = false) : IServerMessage
{
    /// <summary>What the sender's word counts for.</summary>
    public VoteState Eligibility { get; init; }

    /// <summary>The ensemble that the sender's history is of; 0 if it has none, or does not know.</summary>
    public long EnsembleId { get; init; }

    /// <summary>True if the sender has <c>failover-after</c> on, so that it sends heartbeats when it leads.</summary>
    public bool HasFailover { get; init; }

    /// <summary>
    /// True if the sender does not hear the leader that it follows. Unless it is an answer, it asks for one.
    /// </summary>
    public bool Suspects { get; init; }

    /// <summary>From a server that is looking: the servers that neither stand nor count in this round.</summary>
    public ServerSet Excluded { get; init; }

    /// <summary>The oldest version of the protocol that the sender speaks.</summary>
    public int OldestProtocol { get; init; } = ProtocolVersion.Oldest;

    /// <summary>The newest one.</summary>
    public int NewestProtocol { get; init; } = ProtocolVersion.Current;
}
