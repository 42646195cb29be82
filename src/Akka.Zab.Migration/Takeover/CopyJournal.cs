using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>
/// Stores a <see cref="TreeCopy"/> as an ordinary history, under ZooKeeper's zxids and epochs. The server has no vote until the
/// cut-over. Every method throws <see cref="ConfigurationException"/> if the database cannot be used.
/// </summary>
internal sealed class CopyJournal(OfflineJournal journal, ZabSettings settings, int epoch, long lastZxid) : IAsyncDisposable
{
    // The server reads its journal at the cut-over, while clients wait, so snapshots keep it short.
    private const int SnapshotAfterTxns = 20_000;
    private const int SnapshotAfterBytes = 32 << 20;
    private const int KeepJournalBytes = 1 << 20;

    /// <summary>The last committed transaction in the journal; 0 if it is empty.</summary>
    public long LastZxid => lastZxid;

    public static async Task<CopyJournal> OpenAsync(ZabSettings settings, Config config, CancellationToken cancellationToken)
    {
        StoredData.RequireMembers(Wiring.Ensemble(settings));
        var history = settings.History with
        {
            SnapshotAfterTxns = Math.Min(settings.History.SnapshotAfterTxns, SnapshotAfterTxns),
            SnapshotAfterBytes = Math.Min(settings.History.SnapshotAfterBytes, SnapshotAfterBytes),
            KeepJournalBytes = KeepJournalBytes,
        };
        var (journal, recovered) = await OfflineJournal.OpenAsync(
            settings with { History = history }, config, salvages: false, installs: false, adopts: false,
            cancellationToken).ConfigureAwait(false);
        return new CopyJournal(
            journal, settings, recovered.CurrentEpoch,
            recovered.Batches.LastOrDefault()?.LastZxid ?? recovered.Tree.LastZxid)
        {
            IsMember = StoredData.IsMember(recovered),
        };
    }

    /// <summary>True if the journal was a member's when it was opened, and not an unfinished copy.</summary>
    public bool IsMember { get; private init; }

    /// <summary>Replaces the history.</summary>
    public Task InstallAsync(ZnodeTree tree, CancellationToken cancellationToken)
    {
        (epoch, lastZxid) = (Math.Max(epoch, Zxid.Epoch(tree.LastZxid)), tree.LastZxid);
        return journal.InstallAsync(lastZxid, SnapshotCodec.Write(tree), epoch, cancellationToken);
    }

    /// <summary>Appends committed batches, which lead to <paramref name="tree"/>.</summary>
    public Task AppendAsync(TxnBatch[] batches, ZnodeTree tree, CancellationToken cancellationToken)
    {
        var commands = new List<HistoryCommand>(batches.Length);
        foreach (var batch in batches)
        {
            if (Zxid.Epoch(batch.LastZxid) > epoch)
            {
                epoch = Zxid.Epoch(batch.LastZxid);
                commands.Add(new AcceptEpoch(journal.Next(), epoch));
                commands.Add(new EstablishEpoch(journal.Next(), epoch, null, lastZxid, [], VoteState.Lost));
            }

            commands.Add(new AppendBatch(journal.Next(), batch, lastZxid = batch.LastZxid));
        }

        return journal.WriteAsync([.. commands], tree, cancellationToken);
    }

    /// <summary>
    /// Stores the tail and the vote in one atomic write. The tail is not marked as committed: as in ZooKeeper, the next election
    /// decides whether it is kept.
    /// </summary>
    public async Task CompleteAsync(CutOverPlan plan, CancellationToken cancellationToken)
    {
        if (plan.ReplacesCopy || plan.Committed.LastZxid != lastZxid)
            await InstallAsync(plan.Committed, cancellationToken).ConfigureAwait(false);
        HistoryCommand[] commands =
        [
            new AcceptEpoch(journal.Next(), StoredData.Skip(plan.AcceptedEpoch, new Jump())),
            new EstablishEpoch(journal.Next(), plan.CurrentEpoch, null, lastZxid, plan.Tail, VoteState.Held),
        ];
        await journal.WriteAsync(commands, null, cancellationToken).ConfigureAwait(false);
        // This process runs under the server's account, so it may create the high-water mark.
        journal.Folder.OpenMark(settings.ServerId).Dispose();
        StorageRepair.AfterChange(settings, journal.Folder);
    }

    public ValueTask DisposeAsync() => journal.DisposeAsync();
}
