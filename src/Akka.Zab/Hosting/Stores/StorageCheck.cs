using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Journal;
using Akka.Zab.Tree;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Hosting;

/// <summary>What is wrong with a server's files.</summary>
/// <param name="Reason">A clause that names the file, row or frame.</param>
/// <param name="ReadableRows">If only the end of the journal is lost, the last row before the loss; otherwise 0.</param>
internal sealed record Damage(string Reason, long ReadableRows = 0)
{
    /// <summary>True if only the snapshots' file is damaged, and the journal has the whole history without it.</summary>
    public bool IsInUnusedSnapshots { get; init; }
}

/// <summary>
/// Verifies, without changing them, that a server's files hold everything that it has acknowledged: SQLite's structures, the
/// checksum and sequence of the journal's rows, the snapshot from which the journal continues, and the journal's length.
/// </summary>
/// <param name="config">The configuration of the actor system, with the defaults.</param>
internal sealed class StorageCheck(ZabSettings settings, Config config, DatabaseFiles files)
{
    private readonly string persistenceId = settings.History.PersistenceId;
    private readonly JournalState state = new();
    private long lastRow;
    private string? tailDamage;
    private bool hasSnapshots;
    private SnapshotRef newestSnapshot;

    /// <summary>After <see cref="Run"/>: the last row of the journal.</summary>
    public long LastRow => lastRow;

    /// <summary>After <see cref="Run"/>: the last transaction of the journal; 0 if it has none.</summary>
    public long LastZxid => state.LastZxid;

    /// <summary>Runs the check once; null if the files are intact or new.</summary>
    /// <param name="mark">The server's high-water mark; null if it has none.</param>
    /// <exception cref="ConfigurationException">The files are another server's, or cannot be opened.</exception>
    public Damage? Run(MarkValue? mark)
    {
        if (ReadOnlyDatabase.FindFileDamage(files.Journal) is { } invalid)
            return new Damage(invalid);
        var log = WriteAheadLog.Of(files.Journal);
        // SQLite deletes the index of a log before the log. Data of a release without the mark has only this sign.
        var isLogDeleted = mark is null && !File.Exists(log) && File.Exists(WriteAheadLog.IndexOf(files.Journal));
        var snapshots = CheckSnapshotPagesAsync();
        string? hiddenTail, unreadable;
        try
        {
            hiddenTail = isLogDeleted
                ? $"{Path.GetFileName(log)} is missing, although its index shows that it was in use" : WriteAheadLog.FindDamage(log);
            unreadable = Inspect(files.Journal, database => database.FindPageDamage() ?? CheckJournal(database));
            hiddenTail ??= tailDamage;
        }
        finally
        {
            Task.WaitAny(snapshots);
            // Reading has created an empty log, which would hide the loss from the next check.
            if (isLogDeleted)
                File.Delete(log);
        }

        if (unreadable is not null)
            return new Damage(hiddenTail ?? unreadable);
        var inSnapshots = snapshots.GetAwaiter().GetResult() ?? Inspect(files.Snapshots, CheckSnapshots) ?? CheckFilesExist();
        var loss = hiddenTail ?? (mark is null ? ShortfallBySnapshot() : HighWaterMark.Shortfall(mark.Row, lastRow));
        return inSnapshots is not null
            ? new Damage(hiddenTail ?? inSnapshots) { IsInUnusedSnapshots = loss is null && lastRow > 0 && state.Snapshot.Number == 0 }
            : loss is null ? null : new Damage(loss, lastRow);
    }

    /// <summary>The snapshots are the larger file, so their pages are checked on another core.</summary>
    private Task<string?> CheckSnapshotPagesAsync()
    {
        // The header is read before the journal is opened, which may be the same file.
        var invalid = ReadOnlyDatabase.FindFileDamage(files.Snapshots);
        return Task.Factory.StartNew(
            () => invalid ?? Inspect(files.Snapshots, static database => database.FindPageDamage()), CancellationToken.None,
            TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private static string? Inspect(string path, Func<ReadOnlyDatabase, string?> check)
    {
        try
        {
            using var database = ReadOnlyDatabase.Open(path);
            return database is null ? null : check(database);
        }
        catch (SqliteException e) when (ReadOnlyDatabase.MeansDamage(e))
        {
            return $"{Path.GetFileName(path)} cannot be read ({e.Message.TrimEnd('.')})";
        }
        catch (SqliteException e) when (DatabaseLoss.IsTransient(e))
        {
            throw SqliteFile.Unusable(path, e);
        }
        catch (SqliteException e)
        {
            throw new UnverifiableException(e);
        }
    }

    private string? CheckJournal(ReadOnlyDatabase database)
    {
        DataOwner.Verify(database.Connection, settings.ServerId);
        var plugIn = config.GetConfig(settings.Journal.Key);
        // The checksum does not cover the persistence id, and an exclusive table has no index with a copy of it.
        if (JournalTable.Of(database.Connection, plugIn).Excludes(persistenceId))
            return "a row of the journal has a wrong persistence id";
        var scan = new JournalScan(JournalRows.Read(database.Connection, plugIn, persistenceId, found => tailDamage = found));
        foreach (var stored in scan.Events())
            state.Apply(stored, scan.LastRow, keep: false);
        lastRow = scan.LastRow;
        if (scan.Damage is not null)
            return scan.Damage;
        if (lastRow > 0 && scan.FirstRow != 1 && state.Snapshot.Number == 0)
            return "the first rows of the journal are missing";
        try
        {
            state.Check();
            return null;
        }
        catch (InvariantViolatedException violated)
        {
            return $"the journal contradicts itself ({violated.Message.TrimEnd('.')})";
        }
    }

    private string? CheckSnapshots(ReadOnlyDatabase database)
    {
        hasSnapshots = DataOwner.Verify(database.Connection, settings.ServerId);
        if (hasSnapshots && lastRow == 0)
            return "the journal is missing or empty, but snapshots exist";
        var rows = new SnapshotRows(config.GetConfig(settings.Snapshots.Key), database.Connection);
        rows.Find(SnapshotNames.Newest(persistenceId), SnapshotNames.Row(1), (bytes, manifest) =>
        {
            if (HistorySerializer.IsIntact(bytes, manifest) && HistorySerializer.Read(bytes.ToArray(), manifest) is SnapshotTaken taken)
                newestSnapshot = taken.Snapshot;
        });
        return state.Snapshot.Number == 0 ? null : CheckSnapshot(rows, state.Snapshot);
    }

    private string? CheckSnapshot(SnapshotRows rows, SnapshotRef snapshot)
    {
        int[] parts = [];
        var damage = CheckPart(snapshot.Chunks, last => parts = SnapshotParts.RowsOf(last, snapshot.Chunks));
        return damage ?? parts.Select(part => CheckPart(part, static _ => { })).FirstOrDefault(static found => found is not null);

        string? CheckPart(int row, Action<ReadOnlySpan<byte>> take)
        {
            try
            {
                return rows.Find(
                    SnapshotNames.For(persistenceId, snapshot.Number), SnapshotNames.Row(row),
                    (bytes, manifest) => take(HistorySerializer.ReadPart(bytes, manifest)), HistorySerializer.Id)
                    ? null : $"row {row} of snapshot {snapshot.Number} is missing";
            }
            catch (Exception e) when (e is UnreadableRowException or InvalidDataException)
            {
                return $"row {row} of snapshot {snapshot.Number} has a wrong checksum";
            }
        }
    }

    private string? CheckFilesExist()
    {
        var (journal, snapshots) = (Path.GetFileName(files.Journal), Path.GetFileName(files.Snapshots));
        if (state.Snapshot.Number > 0 && !hasSnapshots)
            return $"{snapshots} is missing or empty, but the journal continues from snapshot {state.Snapshot.Number}";
        // In the data folder, a new server writes the journal's header first.
        return settings.Journal.ConnectionString.Length == 0 && settings.Snapshots.ConnectionString.Length == 0
            && ReadOnlyDatabase.IsEmpty(files.Journal) && !ReadOnlyDatabase.IsEmpty(files.Snapshots)
            ? $"{journal} is missing or empty, but {snapshots} exists"
            : null;
    }

    /// <summary>For data without a mark: the newest snapshot is recorded only after the journal's row about it is durable.</summary>
    private string? ShortfallBySnapshot() => newestSnapshot.Zxid > state.LastZxid
        ? $"the journal ends at {Zxid.Text(state.LastZxid)}, but a snapshot of {Zxid.Text(newestSnapshot.Zxid)} exists"
        : null;
}

/// <summary>
/// The files cannot be verified for a reason other than damage, such as a row of a later release or a missing permission. Opening
/// them for use reports the reason.
/// </summary>
internal sealed class UnverifiableException(Exception cause) : Exception(cause.Message, cause);
