using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Sql.Snapshot;

namespace Akka.Zab.Journal;

/// <summary>
/// The snapshot store of Akka.Persistence.Sql, with retries while the database is unavailable. All its operations are idempotent.
/// </summary>
internal sealed class SqlSnapshots(Config config) : SqlSnapshotStore(config)
{
    private readonly ILoggingAdapter log = Context.GetLogger();
    private readonly CancellationTokenSource stopped = new();

    protected override void PostStop()
    {
        stopped.Cancel();
        base.PostStop();
    }

    protected override Task<SelectedSnapshot?> LoadAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellation) =>
        DatabaseLoss.RetryAsync(() => base.LoadAsync(persistenceId, criteria, cancellation), log, stopped.Token);

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellation) =>
        DatabaseLoss.RetryAsync(() => base.SaveAsync(metadata, snapshot, cancellation), log, stopped.Token);

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellation) =>
        DatabaseLoss.RetryAsync(() => base.DeleteAsync(metadata, cancellation), log, stopped.Token);

    protected override Task DeleteAsync(
        string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellation) =>
        DatabaseLoss.RetryAsync(() => base.DeleteAsync(persistenceId, criteria, cancellation), log, stopped.Token);
}
