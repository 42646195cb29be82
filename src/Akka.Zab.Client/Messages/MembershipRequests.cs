namespace Akka.Zab.Client;

/// <summary>
/// Changes the ensemble's membership, incrementally or as a whole, like ZooKeeper's reconfig. While this transaction is
/// in flight, commits need a quorum of both the old and the new ensemble. Needs WRITE on <c>/zookeeper/config</c>.
/// Answered by <see cref="DataReply"/> with the new data and stat of <c>/zookeeper/config</c>.
/// </summary>
/// <param name="Joining">
/// Servers to add or to replace, separated by commas: <c>server.ID=HOST:PORT:ELECTION-PORT[:ROLE][;CLIENT]</c>, where
/// PORT is that of the server's actor system and ROLE is <c>participant</c> or <c>observer</c>; null for none.
/// </param>
/// <param name="Leaving">Ids of servers to remove, separated by commas; null for none.</param>
/// <param name="NewMembers">
/// The complete new membership, separated by line breaks or commas. If set, the joining and leaving servers are
/// ignored.
/// </param>
/// <param name="FromVersion">The expected configuration version, or -1 for any.</param>
public sealed record Reconfigure(string? Joining, string? Leaving, string? NewMembers, long FromVersion = -1)
    : WriteRequest
{
    /// <inheritdoc/>
    public override string ToString() =>
        new MessageLine(nameof(Reconfigure)).Add(Joining).Add(Leaving).Add(NewMembers).Add(FromVersion).ToString();
}

/// <summary>
/// Asks the leader to transfer leadership to a voter that is following it. Needs WRITE on <c>/zookeeper/config</c>.
/// Answered by <see cref="DoneReply"/> when the transfer has started. An election follows, which the named server wins
/// unless it fails meanwhile.
/// </summary>
/// <param name="To">The id of the intended leader.</param>
public sealed record TransferLeadership(int To) : WriteRequest;
