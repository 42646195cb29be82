using Akka.Zab.Protocol;

namespace Akka.Zab;

/// <summary>The status of a member of the ensemble, returned by <see cref="Zab.StatusAsync"/>.</summary>
/// <param name="ServerId">Its id.</param>
/// <param name="Role">Its current role.</param>
/// <param name="Serving">Whether it serves clients.</param>
/// <param name="Leader">The leader's id; 0 if it knows of none.</param>
/// <param name="Epoch">The epoch whose history it holds.</param>
/// <param name="LastApplied">The zxid of the last transaction in its tree.</param>
/// <param name="LastLogged">The zxid of the last transaction in its history.</param>
/// <param name="Learners">On the leader: servers that follow it.</param>
/// <param name="SyncedFollowers">On the leader: synchronized followers.</param>
/// <param name="SyncedObservers">On the leader: synchronized observers.</param>
/// <param name="Znodes">Znodes in its tree.</param>
/// <param name="Ephemerals">How many of them are ephemeral.</param>
/// <param name="DataBytes">Bytes of data in them.</param>
/// <param name="Sessions">Open sessions of the ensemble.</param>
/// <param name="Connections">Clients that are connected to this server.</param>
/// <param name="Watches">Watches set by those clients.</param>
public sealed record ZabStatus(
    int ServerId, ServerRole Role, bool Serving, int Leader, int Epoch, long LastApplied, long LastLogged, int Learners,
    int SyncedFollowers, int SyncedObservers, long Znodes, long Ephemerals, long DataBytes, long Sessions,
    int Connections, long Watches)
{
    /// <summary>True if the member has no leader and serves read-only sessions.</summary>
    public bool ReadOnly { get; init; }

    /// <summary>
    /// For how long a write has waited for a journal that makes no progress, as on a full or hung disk; null while the
    /// journal is healthy.
    /// </summary>
    public TimeSpan? JournalStalledFor { get; init; }

    /// <summary>Open sessions that are local to this server, in addition to <see cref="Sessions"/>.</summary>
    public int LocalSessions { get; init; }
}
