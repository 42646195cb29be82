namespace Akka.Zab.Metrics;

/// <summary>
/// The times at which the latest batches reached this server, were in its journal, and were known to be committed.
/// Thread-safe. Nothing is recorded until <see cref="Keep"/> is called.
/// </summary>
/// <param name="totalGcPause">Returns for how long the garbage collector has paused this process so far.</param>
internal sealed class WriteStages(Func<TimeSpan> totalGcPause)
{
    // This exceeds the number of batches in flight to a server that keeps up.
    private const int Kept = 256;

    private readonly Lock _lock = new();
    private readonly Batch[] _latest = new Batch[Kept];
    private int _next;
    private TimeProvider? _time;

    // The end of the last time without a leader; long.MaxValue while it lasts.
    private long _leaderlessUntil;

    public bool HasLeader => Volatile.Read(ref _leaderlessUntil) != long.MaxValue;

    /// <summary>Starts recording.</summary>
    public void Keep(TimeProvider time) => Volatile.Write(ref _time, time);

    /// <summary>Records that the server has started or stopped serving as a member of a quorum.</summary>
    public void ServingChanged(bool isServing)
    {
        if (Volatile.Read(ref _time) is { } time)
            Volatile.Write(ref _leaderlessUntil, isServing ? time.GetTimestamp() : long.MaxValue);
    }

    /// <summary>Records the arrival of the batch that ends with this transaction.</summary>
    public void Came(long lastZxid)
    {
        if (Volatile.Read(ref _time) is not { } time)
            return;
        lock (_lock)
        {
            _latest[_next] = new Batch(lastZxid, time.GetTimestamp(), totalGcPause());
            _next = (_next + 1) % Kept;
        }
    }

    /// <summary>Records how long the journal took for the batch that ends with this transaction.</summary>
    public void Written(long lastZxid, TimeSpan took)
    {
        if (Volatile.Read(ref _time) is null)
            return;
        lock (_lock)
        {
            if (IndexOf(lastZxid) is { } index && _latest[index].LastZxid == lastZxid)
                _latest[index].JournalTime = took;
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

    /// <summary>Says where a write has waited, as the end of a log line; empty if that is unknown.</summary>
    /// <param name="zxid">The zxid in its reply.</param>
    /// <param name="receivedAt">The timestamp of its arrival.</param>
    /// <param name="answeredAt">The timestamp of its reply.</param>
    public string Describe(long zxid, long receivedAt, long answeredAt)
    {
        if (Volatile.Read(ref _leaderlessUntil) > receivedAt)
            return ". This server lost its leader meanwhile";
        Batch batch;
        lock (_lock)
            batch = IndexOf(zxid) is { } index ? _latest[index] : default;
        // A write without a transaction is answered with an earlier zxid.
        if (batch.HeldAt == 0 || batch.CameAt < receivedAt)
            return "";
        var journal = batch.JournalTime is { } took ? $"took {Milliseconds(took)} ms" : "has not finished";
        return $": {Between(receivedAt, batch.CameAt)} until it was proposed, "
            + $"{Between(batch.CameAt, batch.HeldAt)} until a quorum held it, "
            + $"{Between(batch.HeldAt, answeredAt)} until it was answered. "
            + $"After the proposal, this server's journal {journal}, "
            + $"and its GC pauses took {Milliseconds(totalGcPause() - batch.GcPauseBefore)} ms";
    }

    private static long Milliseconds(TimeSpan time) => Math.Max(0, (long)time.TotalMilliseconds);

    private long Between(long start, long end) => Milliseconds(_time!.GetElapsedTime(start, end));

    private int? IndexOf(long zxid)
    {
        int? found = null;
        for (var back = 1; back <= Kept; back++)
        {
            var index = (_next - back + Kept) % Kept;
            if (_latest[index].CameAt == 0 || _latest[index].LastZxid < zxid)
                break;
            found = index;
        }

        return found;
    }

    private record struct Batch(
        long LastZxid, long CameAt, TimeSpan GcPauseBefore, long HeldAt = 0, TimeSpan? JournalTime = null);
}
