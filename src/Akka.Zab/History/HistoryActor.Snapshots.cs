using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>Snapshots: taken when enough has happened since the last, or installed when a leader sends one.</summary>
internal sealed partial class HistoryActor
{
    private IActorRef SnapshotPlaces =>
        Persistence.Persistence.Instance.Apply(Context.System).SnapshotStoreFor(settings.SnapshotPluginId);

    private readonly List<SnapshotRef> abandoned = [];

    // What is in the last snapshots of this server's own tree; null if the next one cannot share it.
    private SavedParts? saved;
    private TimeSpan noSnapshotBefore;
    private TimeSpan noCheapSnapshotBefore;

    // After how many transactions it is looked again whether a snapshot is cheap.
    private long lookAt;

    // A snapshot is written, and the row that names it is not durable yet. One that shared its number and failed now would
    // take it along.
    private bool isNaming;

    private bool IsTakingSnapshot => snapshotter is not null || isNaming;

    private TimeSpan Now => settings.Time.GetElapsedTime(0);

    private bool IsSnapshotDue =>
        state.Txns >= settings.SnapshotAfterTxns * Share || state.Bytes >= settings.SnapshotAfterBytes * Share;

    private bool MayBeCheap => saved is not null && state.Txns >= Math.Max(lookAt, settings.CheapSnapshotAfterTxns * Share)
        && Now >= noCheapSnapshotBefore;

    private double Share => 1 - settings.SnapshotEarlier;

    private void SnapshotIfDue()
    {
        if (treeAsked || IsTakingSnapshot || Now < noSnapshotBefore)
            return;
        if (!IsSnapshotDue && !MayBeCheap)
            return;
        treeAsked = true;
        replica.Tell(new GetTree());
    }

    /// <summary>The committed tree, of which a snapshot is due or may be cheap.</summary>
    private void OnTree(ZnodeTree committed)
    {
        if (IsSnapshotDue || saved is not { } parts)
        {
            Snapshot(committed);
            return;
        }

        // What cannot be looked at cannot be written either, and whoever writes it says why.
        var bytes = state.Bytes;
        Task.Run(() => parts.TakesLessThan(bytes, committed)).PipeTo(
            Self, success: isCheap => new Looked(committed, isCheap), failure: _ => new Looked(committed, true));
    }

    private void OnLooked(Looked looked)
    {
        if (looked.IsCheap)
        {
            Snapshot(looked.Tree);
            return;
        }

        treeAsked = false;
        lookAt = state.Txns * 2;
    }

    /// <summary>
    /// Writes the committed tree in the background. The rows of everything in it were given to the journal before the
    /// replica was told of them, so they are durable before the row that says that the snapshot is.
    /// </summary>
    private void Snapshot(ZnodeTree committed)
    {
        treeAsked = false;
        if (IsTakingSnapshot || committed.LastZxid <= state.Snapshot.Zxid)
            return;
        lookAt = 0;
        var parts = saved is { HasRoom: true } ? saved : new SavedParts(++lastNumber);
        Write(new SnapshotRef(parts.Number, committed.LastZxid, parts.LastRow), parts.Write(committed), gently: true);
        saved = parts;
    }

    /// <summary>A leader's tree takes the place of all history.</summary>
    private void Install(EstablishEpoch establish)
    {
        Become(message => Installing(message, establish));
        if (snapshotter is not null)
        {
            Context.Stop(snapshotter);
            abandoned.Add(writing);
        }

        var place = new SnapshotRef(++lastNumber, establish.Snapshot!.Zxid, 0);
        Write(place, SnapshotRow.Of(establish.Snapshot.Chunks), gently: false);
        saved = null;
    }

    /// <summary>
    /// The leader's tree is being written. Whatever else the peer wants to be durable comes after that tree and its epoch.
    /// </summary>
    private void Installing(object message, EstablishEpoch establish)
    {
        switch (message)
        {
            case HistoryCommand:
                Stash.Stash();
                break;
            case SnapshotWriter.Written written when written.Snapshot.Number == writing.Number:
                OnInstalled(written.Snapshot, establish);
                break;
            case SnapshotWriter.Failed failed when failed.Number == writing.Number:
                Fail($"The leader's snapshot could not be written for '{PersistenceId}': {failed.Reason}");
                break;
            default:
                OnCommand(message);
                break;
        }
    }

    private void Write(SnapshotRef place, IEnumerable<SnapshotRow> rows, bool gently)
    {
        snapshotBegan = settings.Metrics.Snapshot.Begin();
        writing = place;
        snapshotter = Context.ActorOf(SnapshotWriter.Props(
            SnapshotPlaces, PersistenceId, writing, rows, gently ? settings.Time : null));
    }

    private void OnInstalled(SnapshotRef snapshot, EstablishEpoch establish)
    {
        var (kept, dropped) = EndWriting();
        Establish(establish, new HistoryReplaced(snapshot, establish.Epoch, state.CurrentEpoch, kept), dropped);
        Become(OnCommand);
        Stash.UnstashAll();
    }

    private void OnWritten(SnapshotRef snapshot)
    {
        var (kept, dropped) = EndWriting();
        isNaming = true;
        // The row that says whether this server has its vote may be deleted with those before the snapshot.
        if (vote is not null)
            PersistAsync(vote, row => state.Apply(row, LastSequenceNr, keep: false));
        PersistAsync(new SnapshotTaken(snapshot, state.AcceptedEpoch, state.CurrentEpoch, kept), row =>
        {
            state.Apply(row, LastSequenceNr, keep: false);
            isNaming = false;
            var newest = new SnapshotMetadata(
                SnapshotNames.Newest(PersistenceId), 1, Context.System.Scheduler.Now.UtcDateTime);
            SnapshotPlaces.Tell(new SaveSnapshot(newest, row));
            if (state.Release() is > 0 and var rows)
                DeleteMessages(rows);
            DeleteBehind(dropped);
        });
    }

    /// <summary>A snapshot is written. Returns which of the earlier ones stay beside it, and which go.</summary>
    private (SnapshotRef[] Kept, SnapshotRef[] Dropped) EndWriting()
    {
        settings.Metrics.Snapshot.End(snapshotBegan);
        snapshotAt = settings.Time.GetUtcNow();
        noCheapSnapshotBefore = Now + settings.CheapSnapshotPause;
        snapshotter = null;
        DeleteBehind([.. abandoned]);
        abandoned.Clear();
        SnapshotRef[] earlier = state.Snapshot.Number == 0 ? [] : [state.Snapshot, .. state.Earlier];
        var kept = Math.Min(earlier.Length, settings.KeepSnapshots - 1);
        return (earlier[..kept], earlier[kept..]);
    }

    /// <summary>The journal still has everything, so a snapshot of this server's own tree can wait.</summary>
    private void OnNotWritten(string reason)
    {
        snapshotter = null;
        // Its rows may be incomplete, so no later snapshot shares them.
        saved = null;
        DeleteBehind([writing]);
        noSnapshotBefore = Now + settings.SnapshotRetry;
        log.Warning("History {0}: the snapshot could not be written, and is tried again later: {1}", PersistenceId, reason);
    }

    /// <summary>Those whose number no snapshot has that is kept; it would go with them.</summary>
    private void DeleteBehind(SnapshotRef[] dropped) => Delete([.. dropped.Select(static snapshot => snapshot.Number)
        .Except(state.Earlier.Select(static snapshot => snapshot.Number)).Where(number => number != state.Snapshot.Number)]);

    /// <summary>
    /// What an earlier life of this server did not get to. A later number than the newest's is deleted when a snapshot is
    /// written under it.
    /// </summary>
    private void DeleteLeft()
    {
        var kept = state.Earlier.Select(snapshot => snapshot.Number).ToHashSet();
        Delete([.. Enumerable.Range(1, Math.Max(0, state.Snapshot.Number - 1)).Reverse().Where(n => !kept.Contains(n))]);
    }

    private void Delete(int[] numbers)
    {
        if (numbers.Length > 0)
            cleaner.Tell(new SnapshotCleaner.Delete(numbers));
    }

    /// <summary>To itself: whether a snapshot of the tree takes less than the journal since the last one.</summary>
    private sealed record Looked(ZnodeTree Tree, bool IsCheap);
}
