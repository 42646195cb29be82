namespace Akka.Zab.Metrics;

/// <summary>
/// The times at which the latest batches reached this server and were known to be committed. Thread-safe. Nothing is recorded until
/// <see cref="Keep"/> is called.
/// </summary>
internal sealed class WriteStages
{
    // This exceeds the number of batches in flight to a server that keeps up.
    private const int Kept = 256;

    private readonly Lock _lock = new();
    private readonly (long LastZxid, long CameAt, long HeldAt)[] _latest = new (long, long, long)[Kept];
    private int _next;
    private TimeProvider? _time;

    /// <summary>Starts recording.</summary>
    public void Keep(TimeProvider time) => Volatile.Write(ref _time, time);

    /// <summary>Records the arrival of the batch that ends with this transaction.</summary>
    public void Came(long lastZxid)
    {
        if (Volatile.Read(ref _time) is not { } time)
            return;
        lock (_lock)
        {
            _latest[_next] = (lastZxid, time.GetTimestamp(), 0);
            _next = (_next + 1) % Kept;
        }
    }

    /// <summary>Records that a quorum holds every transaction up to this one.</summary>
    public void Held(long zxid)
    {
        if (Volatile.Read(ref _time) is not { } time)
            return;
        lock (_lock)
        {
            var now = time.GetTimestamp();
            for (var back = 1; back <= Kept; back++)
            {
                ref var batch = ref _latest[(_next - back + Kept) % Kept];
                if (batch.HeldAt != 0 || batch.CameAt == 0)
                    return;
                if (batch.LastZxid <= zxid)
                    batch.HeldAt = now;
            }
        }
    }

    /// <summary>Returns when a transaction's batch arrived and when a quorum held it; null if either is unknown.</summary>
    public (long CameAt, long HeldAt)? Find(long zxid)
    {
        lock (_lock)
        {
            (long CameAt, long HeldAt)? found = null;
            for (var back = 1; back <= Kept; back++)
            {
                var (lastZxid, cameAt, heldAt) = _latest[(_next - back + Kept) % Kept];
                if (cameAt == 0 || lastZxid < zxid)
                    break;
                found = heldAt == 0 ? null : (cameAt, heldAt);
            }

            return found;
        }
    }
}
