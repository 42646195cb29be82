namespace Akka.Zab.Migration;

/// <summary>What an observer learns from ZooKeeper's leader, in order. All of it is committed.</summary>
internal closed record ObserverEvent
{
    /// <summary>A consistent tree replaces everything before it. The receiver owns the tree.</summary>
    /// <param name="Last">The transaction at <paramref name="Zxid"/>; null if none followed the leader's snapshot.</param>
    public sealed record Snapshot(StoredTree Tree, long Zxid, LogRecord? Last, int LeaderEpoch) : ObserverEvent;

    /// <param name="Bytes">Its size on the wire.</param>
    public sealed record Committed(LogRecord Record, int Bytes) : ObserverEvent;

    /// <summary>The earlier events include the whole history with which this epoch began.</summary>
    public sealed record Synchronised(int Epoch) : ObserverEvent;
}
