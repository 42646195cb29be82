using Akka.Zab.Protocol;

namespace Akka.Zab.Health;

/// <summary>What a server has observed of its storage.</summary>
internal sealed record StorageCondition
{
    /// <summary>True just after a pause of the process, when the journal and its lock only look overdue.</summary>
    public bool WasPaused { get; init; }

    /// <summary>The age of the journal's oldest pending command.</summary>
    public TimeSpan Waiting { get; init; }

    /// <summary>True if that command may be the write of a large snapshot, with which the server catches up.</summary>
    public bool MayCatchUp { get; init; }

    public bool HasDatabase { get; init; }

    /// <summary>True if the database has not confirmed this server's lock in time.</summary>
    public bool IsLockOverdue { get; init; }

    public bool IsDiskFull { get; init; }

    /// <summary>How long writes take while they are slow; null otherwise.</summary>
    public TimeSpan? SlowWrite { get; init; }

    /// <summary>Returns the fault that best explains the observations, and the delay that it causes.</summary>
    public (StorageFault Fault, TimeSpan Delay) Classify()
    {
        var isStalled = !WasPaused && Waiting >= JournalHealth.StallLimit;
        var delay = isStalled ? Waiting : default;
        if (IsLockOverdue && !WasPaused) return (StorageFault.DatabaseUnreachable, delay);
        if (IsDiskFull && !(HasDatabase && isStalled)) return (StorageFault.DiskFull, delay);
        if (isStalled && !MayCatchUp) return (StorageFault.Stalled, delay);
        return SlowWrite is { } took ? (StorageFault.Slow, took) : default;
    }
}
