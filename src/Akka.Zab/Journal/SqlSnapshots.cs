using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using Akka.Persistence.Sql.Snapshot;

namespace Akka.Zab.Journal;

/// <summary>
/// The snapshot store of Akka.Persistence.Sql, with retries while the database is unavailable. A snapshot consists of
/// many rows, so a save fails if the database has lost the one before it.
/// </summary>
internal sealed class SqlSnapshots : SqlSnapshotStore
{
    private readonly CancellationTokenSource stopped = new();
    private readonly DatabaseRetry retry;
    private readonly ReplicationBarrier? barrier;

    // The last confirmed row of each persistence id, and the id of the very last.
    private readonly ConcurrentDictionary<string, long> saved = new();
    private string lastId = "";

    public SqlSnapshots(Config config)
        : base(config)
    {
        var store = new SnapshotConfig(config.WithFallback(SqlPersistence.DefaultSnapshotConfiguration));
        var options = ApplicationDataOptions.Find(Context.System, store.PluginId);
        retry = new DatabaseRetry(Context.GetLogger(), stopped.Token, DatabaseRetry.PostgresOf(store, options));
        barrier = ReplicationBarrier.For(store, options);
    }

    protected override void PostStop()
    {
        stopped.Cancel();
        base.PostStop();
    }

    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellation) =>
        retry.RunAsync(() => base.LoadAsync(persistenceId, criteria, cancellation));

    protected override async Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellation)
    {
        await retry.RunAsync(async () =>
        {
            await base.SaveAsync(metadata, snapshot, cancellation).ConfigureAwait(false);
            object[] key = [metadata.PersistenceId, metadata.SequenceNr, metadata.Timestamp.Ticks];
            if (barrier is not null)
                await barrier.WaitAsync(key, stopped.Token).ConfigureAwait(false);
        }).ConfigureAwait(false);
        // The check comes last, so that it also covers a failover during the save.
        foreach (var id in new[] { metadata.PersistenceId, lastId }.Distinct())
        {
            if (!saved.TryGetValue(id, out var row))
                continue;
            var found = await LoadAsync(id, new SnapshotSelectionCriteria(row), cancellation).ConfigureAwait(false);
            // The entry is gone if a deletion has started in the meantime.
            if (found?.Metadata.SequenceNr != row && saved.TryRemove(id, out _))
                throw new LostRowsException(id, row);
        }

        (saved[metadata.PersistenceId], lastId) = (metadata.SequenceNr, metadata.PersistenceId);
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellation)
    {
        saved.TryRemove(metadata.PersistenceId, out _);
        return retry.RunAsync(() => base.DeleteAsync(metadata, cancellation));
    }

    protected override Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellation)
    {
        saved.TryRemove(persistenceId, out _);
        return retry.RunAsync(() => base.DeleteAsync(persistenceId, criteria, cancellation));
    }
}
