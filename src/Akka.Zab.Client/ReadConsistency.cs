namespace Akka.Zab.Client;

/// <summary>The consistency guarantee of a read.</summary>
public enum ReadConsistency
{
    /// <summary>
    /// The read is at least as recent as everything the session has seen. The connected server answers it locally. This
    /// is ZooKeeper's guarantee.
    /// </summary>
    Sequential,

    /// <summary>
    /// The read reflects every write committed before it started, by any client. It costs as much as a
    /// <see cref="Sync"/>: the leader confirms its leadership with a quorum, and the read waits for the leader's last
    /// commit. Fails with <see cref="ZabError.Unimplemented"/> against Apache ZooKeeper.
    /// </summary>
    Linearizable,
}
