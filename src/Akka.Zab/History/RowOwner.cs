using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Zab.History;

/// <summary>
/// Stores the ensemble's name beside a server's rows, in each store that another ensemble can reach too. A new data
/// folder refuses the rows of another name. A folder that has used them before may rename the ensemble.
/// </summary>
/// <param name="Name">The setting <c>akka.zab.name</c>.</param>
/// <param name="IsNewFolder">True if the data folder has acknowledged no row.</param>
/// <param name="InJournal">True to keep the name in the journal's table.</param>
/// <param name="InSnapshots">True to keep the name in the snapshot store.</param>
internal sealed record RowOwner(string Name, bool IsNewFolder, bool InJournal, bool InSnapshots)
{
    /// <summary>The persistence id under which a server stores the name.</summary>
    public static string PersistenceIdOf(string server) => $"{server}-owner";

    /// <summary>Compares and replaces the stored names. An operator's command names only an empty journal.</summary>
    /// <param name="context">The history's context.</param>
    /// <param name="snapshots">The snapshot store.</param>
    /// <param name="history">The settings of the journal.</param>
    /// <param name="lastRow">The number of the journal's last row; 0 if it is empty.</param>
    /// <returns><see cref="Confirmed"/> or <see cref="HistoryFailed"/>.</returns>
    public async Task<object> ClaimAsync(
        IActorContext context, IActorRef snapshots, HistorySettings history, long lastRow)
    {
        var (server, id, log) = (history.PersistenceId, PersistenceIdOf(history.PersistenceId), context.GetLogger());
        var journal = InJournal ? context.ActorOf(JournalOwnerRows.Props(id, history)) : null;
        try
        {
            var load = new LoadSnapshot(id, SnapshotNames.Row(1), 1);
            var loaded = InSnapshots ? await AskAsync(snapshots, load).ConfigureAwait(false) : null;
            if (loaded is LoadSnapshotFailed failed)
                return new HistoryFailed($"The snapshots of '{server}' cannot be read: {failed.Cause.Message}");
            var inSnapshots = NameIn((loaded as LoadSnapshotResult)?.Snapshot?.Snapshot);
            // A name that was left behind when the journal's rows were deleted protects nothing.
            var inJournal = journal is not null && lastRow > 0
                ? NameIn(await AskAsync(journal, new JournalOwnerRows.GetLast()).ConfigureAwait(false))
                : null;

            var (other, store) = IsOther(inJournal) ? (inJournal, "journal") : (inSnapshots, "snapshots");
            // A folder that has acknowledged more rows than the journal has was used with another journal.
            if (IsOther(other) && (IsNewFolder || history.Mark?.Initial.Row > lastRow))
            {
                return new HistoryFailed(
                    $"The rows of '{server}' in the database of akka.zab.{store} belong to the ensemble '{other}', but "
                    + $"akka.zab.name is '{Name}'. Give each ensemble its own database, for both stores. If this "
                    + "database is a copy, or the ensemble is renamed, delete the rows with the persistence id "
                    + $"'{id}' from the tables of both stores.",
                    IsPermanent: true);
            }

            if (history.IsOffline && (IsOther(other) || lastRow > 0))
                return new Confirmed();
            if (IsOther(other))
                log.Warning("The rows of '{0}' belonged to the ensemble '{1}', and now to '{2}'.", server, other, Name);
            var row = new SnapshotPart(Encoding.UTF8.GetBytes(Name));
            if (journal is not null && inJournal != Name)
                await AskAsync(journal, row).ConfigureAwait(false);
            // A failure is not reported, because the next start saves the name again.
            var save = new SaveSnapshot(new SnapshotMetadata(id, 1, history.Time.GetUtcNow().UtcDateTime), row);
            if (InSnapshots && inSnapshots != Name)
                await AskAsync(snapshots, save).ConfigureAwait(false);
            return new Confirmed();
        }
        finally
        {
            journal?.Tell(PoisonPill.Instance, ActorRefs.NoSender);
        }
    }

    private static string? NameIn(object? row) =>
        row is SnapshotPart part ? Encoding.UTF8.GetString(part.Bytes.Span) : null;

    // A store waits for its database as long as it takes.
    private static Task<object> AskAsync(IActorRef store, object request) =>
        store.Ask<object>(request, Timeout.InfiniteTimeSpan);

    private bool IsOther(string? stored) => stored is not null && stored != Name;

    /// <summary>The rows may be used.</summary>
    public sealed record Confirmed;
}
