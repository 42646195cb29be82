namespace Akka.Zab.Client.Leadership;

/// <summary>
/// Sent to the candidate when it becomes the leader. It leads until <see cref="LostLeadership"/> with the same token.
/// <see cref="ZabLeadership.Props"/> and <see cref="ZabSingleton"/> pass it to their factory instead.
/// </summary>
/// <param name="Path">The election's znode.</param>
/// <param name="FencingToken">
/// Increases with every new leader. Pass it to the resource that only the leader may change, which must reject a token
/// lower than the highest it has seen.
/// </param>
public sealed record BecomeLeader(string Path, long FencingToken)
{
    /// <summary>
    /// The holder's ephemeral znode. A <see cref="Multi"/> with a <see cref="Check"/> of this path succeeds only while
    /// this term lasts.
    /// </summary>
    public string LockNode { get; init; } = "";

    /// <summary>Compares the path and the fencing token, which determine the lock node.</summary>
    /// <param name="other">The other message.</param>
    public bool Equals(BecomeLeader? other) => (Path, FencingToken) == (other?.Path, other?.FencingToken);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Path, FencingToken);
}

/// <summary>
/// Sent to the candidate when it is no longer the leader. Unless this process is paused, the message is sent before
/// another candidate can lead.
/// </summary>
/// <param name="Path">The election's znode.</param>
/// <param name="FencingToken">The token of the preceding <see cref="BecomeLeader"/>.</param>
public sealed record LostLeadership(string Path, long FencingToken);

/// <summary>Sent to the candidate when it has left the election, and does not rejoin by itself.</summary>
/// <param name="Path">The election's znode.</param>
/// <param name="Error">
/// The cause: <see cref="ZabError.SessionExpired"/> if the client actor has stopped or its sessions were disposed; null
/// for a failure that is no error of the servers, which is logged.
/// </param>
public sealed record LeadershipOver(string Path, ZabError? Error);
