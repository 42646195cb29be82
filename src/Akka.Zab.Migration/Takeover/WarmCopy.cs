using System.Threading.Channels;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Applies and journals an observer's events until the cut-over. One queue orders them with the cut-over's steps.</summary>
/// <param name="members">The new ensemble.</param>
/// <param name="inspect">Receives each snapshot and the warnings about it before it is stored, and may throw to refuse it.</param>
internal sealed class WarmCopy(CopyJournal journal, Ensemble members, Action<ZnodeTree, IReadOnlyList<string>> inspect)
{
    private const int MaxRecordsPerWrite = 4096;
    private const int MaxQueuedBytes = 256 << 20;
    private const int RecordOverheadBytes = 256;

    private readonly Channel<object> queue = Channel.CreateUnbounded<object>(new() { SingleReader = true });
    private readonly BatchEncoder encoder = new();
    private volatile TreeCopy? copy;
    private long queuedBytes;

    /// <summary>What is durable; null until the first snapshot is.</summary>
    public TreeCopy? Copy => copy;

    public bool IsBackedUp => Volatile.Read(ref queuedBytes) > MaxQueuedBytes;

    public void Publish(ObserverEvent observed)
    {
        if (observed is ObserverEvent.Committed committed)
            Interlocked.Add(ref queuedBytes, committed.Bytes + RecordOverheadBytes);
        queue.Writer.TryWrite(observed);
    }

    /// <summary>Completes when all events so far are durable.</summary>
    public Task FlushAsync(CancellationToken cancellationToken) => EnqueueAsync(null, cancellationToken);

    /// <summary>Stores the cut-over, and ends <see cref="RunAsync"/>. False if the copy has changed since the plan was made.</summary>
    public Task<bool> CompleteAsync(CutOverPlan plan, CancellationToken cancellationToken) => EnqueueAsync(plan, cancellationToken);

    /// <summary>Makes <see cref="RunAsync"/> fail.</summary>
    public void Fail(Exception cause) => queue.Writer.TryWrite(cause);

    /// <summary>Returns the committed tree after the cut-over.</summary>
    /// <exception cref="MigrationException">ZooKeeper's data cannot be copied.</exception>
    public async Task<ZnodeTree> RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            switch (await queue.Reader.ReadAsync(cancellationToken).ConfigureAwait(false))
            {
                case ObserverEvent.Snapshot snapshot:
                    await InstallAsync(snapshot, cancellationToken).ConfigureAwait(false);
                    break;
                case ObserverEvent.Committed first:
                    var (next, batches) = copy!.After(TakeRecords(first), encoder);
                    await journal.AppendAsync(batches, next.Tree, cancellationToken).ConfigureAwait(false);
                    copy = next;
                    break;
                case ObserverEvent.Synchronised synchronised:
                    copy = copy! with { Epoch = synchronised.Epoch };
                    break;
                case Barrier { Plan: { } plan } barrier when ReferenceEquals(plan.Basis, copy):
                    await journal.CompleteAsync(plan, cancellationToken).ConfigureAwait(false);
                    copy = null;
                    barrier.IsStored.SetResult(true);
                    return plan.Committed;
                case Barrier barrier:
                    barrier.IsStored.SetResult(false);
                    break;
                case Exception cause:
                    throw cause;
            }
        }
    }

    private Task<bool> EnqueueAsync(CutOverPlan? plan, CancellationToken cancellationToken)
    {
        var barrier = new Barrier(plan, new(TaskCreationOptions.RunContinuationsAsynchronously));
        queue.Writer.TryWrite(barrier);
        return barrier.IsStored.Task.WaitAsync(cancellationToken);
    }

    private LogRecord[] TakeRecords(ObserverEvent.Committed first)
    {
        List<ObserverEvent.Committed> taken = [first];
        while (taken.Count < MaxRecordsPerWrite && queue.Reader.TryPeek(out var item) && item is ObserverEvent.Committed next
            && queue.Reader.TryRead(out _))
        {
            taken.Add(next);
        }

        Interlocked.Add(ref queuedBytes, -taken.Sum(static committed => (long)committed.Bytes + RecordOverheadBytes));
        return [.. taken.Select(static committed => committed.Record)];
    }

    private async Task InstallAsync(ObserverEvent.Snapshot snapshot, CancellationToken cancellationToken)
    {
        // Leaders that have not written yet label the same tree with the start of an epoch, or with its last transaction.
        if (Zxid.Counter(journal.LastZxid) == 0 ? snapshot.LeaderEpoch < Zxid.Epoch(journal.LastZxid) : snapshot.Zxid < journal.LastZxid)
        {
            throw new MigrationException(
                $"ZooKeeper is at zxid {Zxid.Text(snapshot.Zxid)}, but the copy in the data folder is at {Zxid.Text(journal.LastZxid)}. "
                + "This is another ensemble, or it has lost data. To copy it anyway, use an empty data folder.");
        }

        try
        {
            var warnings = new List<string>();
            var next = TreeCopy.Of(snapshot, members, warnings, new ReadMonitor(null, cancellationToken));
            inspect(next.Tree, warnings);
            await journal.InstallAsync(next.Tree, cancellationToken).ConfigureAwait(false);
            copy = next;
        }
        catch (InvalidDataException e)
        {
            throw new MigrationException($"The snapshot from ZooKeeper's leader cannot be used: {e.Message}.");
        }
    }

    private sealed record Barrier(CutOverPlan? Plan, TaskCompletionSource<bool> IsStored);
}
