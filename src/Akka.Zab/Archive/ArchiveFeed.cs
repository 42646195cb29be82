using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>Simultaneous readings of the monotonic clock, and of the wall clock in Unix milliseconds.</summary>
internal readonly record struct Instant(long Timestamp, long WallClock)
{
    public static Instant Now(TimeProvider time) => new(time.GetTimestamp(), time.GetUtcNow().ToUnixTimeMilliseconds());
}

/// <summary>Whether the server is a member of a quorum, and since when that has been so.</summary>
internal sealed record QuorumState(bool IsServing, Instant Since)
{
    /// <summary>Longer than an ordinary election or shutdown.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    public TimeSpan Absence(TimeProvider time) => IsServing ? TimeSpan.Zero : time.GetElapsedTime(Since.Timestamp);

    public bool IsCutOff(TimeProvider time) => Absence(time) >= Grace;
}

/// <summary>What the replica has committed since the writer's last step.</summary>
/// <param name="Start">The tree before the batches.</param>
/// <param name="Batches">The batches, without a gap.</param>
/// <param name="Tree">The tree after them.</param>
/// <param name="WasReset">True if <paramref name="Start"/> came from a recovery or a snapshot, and may be of another history.</param>
/// <param name="Flushed">Completed by the writer once all this is readable; null if nobody waits.</param>
internal sealed record ArchiveWork(
    ZnodeTree Start, List<TxnBatch> Batches, ZnodeTree Tree, bool WasReset, TaskCompletionSource? Flushed)
{
    /// <summary>When each batch was committed; null for those with which the server caught up.</summary>
    public required List<Instant?> Arrivals { get; init; }

    public required QuorumState Quorum { get; init; }

    /// <summary>A moment at which the tree was the replica's.</summary>
    public required Instant TakenAt { get; init; }
}

/// <summary>
/// The bounded queue from the replica to the writer of an archive. The replica only passes references, and never waits for I/O.
/// </summary>
/// <param name="maxBytes">The size above which the queued batches are dropped.</param>
/// <param name="wakeAfter">Asks the writer for a step within the given time.</param>
/// <param name="time">The clocks.</param>
internal sealed class ArchiveFeed(long maxBytes, Action<TimeSpan> wakeAfter, TimeProvider time)
{
    /// <summary>The longest time for which a batch waits for the writer.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);

    // About what a batch takes in memory beside its bytes.
    private const int BatchOverhead = 96;

    // Queued batches survive garbage collections, so a longer queue makes the collector copy them and fault in new pages.
    private const int WakeBytes = 512 << 10;

    private static readonly TimeSpan JournalPoll = TimeSpan.FromMilliseconds(20);

    private readonly Lock gate = new();
    private readonly long wakeBytes = Math.Min(WakeBytes, maxBytes / 4);
    private List<TxnBatch> batches = [];
    private List<Instant?> arrivals = [];
    private volatile QuorumState quorum = new(false, Instant.Now(time));
    private ZnodeTree start = ZnodeTree.Empty, tree = ZnodeTree.Empty;
    private long bytes;
    private bool wasReset;
    private TaskCompletionSource? flushed;

    // Until the server has served since its last reset, its tree may lack committed transactions that the archive has.
    private bool isCurrent;

    // Work that has left the queue, and waits until the journal holds it.
    private ArchiveWork? held;
    private long journalled = long.MaxValue;

    public QuorumState Quorum => quorum;

    /// <summary>
    /// Holds back the transactions after this zxid. Other servers can commit a transaction before this one's journal
    /// holds it, and a crash must not leave the backups ahead of that journal.
    /// </summary>
    public void Journalled(long zxid) => Volatile.Write(ref journalled, zxid);

    /// <summary>The replica has replaced its tree.</summary>
    public void Reset(ZnodeTree replacement)
    {
        lock (gate)
        {
            (start, tree, batches, arrivals, bytes) = (replacement, replacement, [], [], 0);
            (wasReset, isCurrent) = (true, false);
            flushed ??= held?.Flushed;
            held = null;
        }
    }

    /// <summary>The server has started or stopped serving as a member of a quorum.</summary>
    public void ServingChanged(bool isServing)
    {
        lock (gate)
        {
            isCurrent |= isServing;
            if (isServing != quorum.IsServing)
                quorum = new QuorumState(isServing, Instant.Now(time));
        }

        wakeAfter(TimeSpan.Zero);
    }

    /// <summary>The replica has applied batches, of which those that it already had are ignored.</summary>
    public void Committed(TxnBatch[] committed, ZnodeTree result)
    {
        long before, after;
        lock (gate)
        {
            before = bytes;
            Instant? arrival = quorum.IsServing ? Instant.Now(time) : null;
            foreach (var batch in committed)
            {
                if (batch.LastZxid <= tree.LastZxid)
                    continue;
                batches.Add(batch);
                arrivals.Add(arrival);
                bytes += batch.Size + BatchOverhead;
            }

            (tree, after) = (result, bytes);
            if (bytes > maxBytes)
                (start, batches, arrivals, bytes) = (result, [], [], 0);
        }

        if (before < wakeBytes && after >= wakeBytes)
            wakeAfter(TimeSpan.Zero);
        else if (before == 0 && after > 0)
            wakeAfter(MaxDelay);
    }

    /// <summary>Completes when everything that was committed before the call is readable.</summary>
    /// <exception cref="NotArchivedException">The server has not caught up since it started, or the writer fails.</exception>
    public Task FlushAsync()
    {
        Task task;
        lock (gate)
        {
            task = isCurrent
                ? (flushed ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task
                : Task.FromException(new NotArchivedException(
                    NotArchivedReason.Unavailable, "The history is unavailable until this server has joined a quorum."));
        }

        wakeAfter(TimeSpan.Zero);
        return task;
    }

    /// <summary>Empties the queue; returns null while the server or its journal has not caught up.</summary>
    public ArchiveWork? Take()
    {
        ArchiveWork? work = null;
        TimeSpan? next;
        lock (gate)
        {
            if (!isCurrent)
                return null;
            var wasHeld = held is not null;
            held ??= Dequeue();
            if (held.Tree.LastZxid <= Volatile.Read(ref journalled))
                (work, held) = (held, null);
            // What was queued meanwhile has used up its own wake-up.
            next = work is null ? JournalPoll : wasHeld ? Delay : null;
        }

        if (next is { } delay)
            wakeAfter(delay);
        return work;
    }

    private TimeSpan Delay => bytes >= wakeBytes || flushed is not null ? TimeSpan.Zero : MaxDelay;

    private ArchiveWork Dequeue()
    {
        var work = new ArchiveWork(start, batches, tree, wasReset, flushed)
        {
            Arrivals = arrivals,
            Quorum = quorum,
            TakenAt = Instant.Now(time),
        };
        (start, batches, arrivals, bytes, wasReset, flushed) = (tree, [], [], 0, false, null);
        return work;
    }
}
