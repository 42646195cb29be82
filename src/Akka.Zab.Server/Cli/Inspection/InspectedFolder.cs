using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Akka.Zab.Tree;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Server.Cli.Inspection;

/// <summary>Reads a server's history from a copy of its files. A damaged journal is read up to its first bad row.</summary>
internal sealed class InspectedFolder
{
    readonly FolderCopy _copy;
    readonly Action<string> _progress;
    readonly ZabSettings _settings;

    // The batches that were neither truncated nor replaced, oldest first.
    readonly List<JournalRow> _batches = [];
    bool _startsFromEmptyTree;

    /// <param name="copy">The files.</param>
    /// <param name="progress">Is called often; may throw to cancel the work.</param>
    /// <exception cref="UnverifiableException">The files cannot be read for a reason other than damage.</exception>
    public InspectedFolder(FolderCopy copy, Action<string> progress)
    {
        (_copy, _progress) = (copy, progress);
        _settings = ZabSettings.Read(ConfigurationFactory.ParseString($"akka.zab.server-id = {copy.ServerId ?? 1}"));
        // The check cannot be cancelled, so it runs on another thread.
        var check = Task.Run(() => new StorageCheck(_settings, ZabSettings.Reference, copy.Files).Run(copy.Mark));
        while (Task.WaitAny([check], TimeSpan.FromMilliseconds(250)) < 0) progress("Verifying the files");
        Damage = check.GetAwaiter().GetResult()?.Reason;
        ReadJournal();
    }

    /// <summary>A clause about the first damage that was found; null if there is none.</summary>
    public string? Damage { get; private set; }

    public JournalState State { get; } = new();

    /// <summary>The first transaction in the journal; null if it has none.</summary>
    public long? FirstZxid => _batches.Count > 0 ? _batches[0].FirstZxid : null;

    /// <summary>The last transaction that the journal records as committed. Later ones may have been committed too.</summary>
    public long Committed => Math.Min(State.Committed, State.LastZxid);

    public long TransactionCount => _batches.Sum(static batch => batch.LastZxid - batch.FirstZxid + 1);

    public long UncommittedCount => _batches.Sum(batch => Math.Max(0, batch.LastZxid - Math.Max(batch.FirstZxid - 1, Committed)));

    string PersistenceId => _settings.History.PersistenceId;

    /// <summary>The journal's batches that end after a zxid, in order.</summary>
    public IEnumerable<TxnBatch> Batches(long after = 0)
    {
        var wanted = _batches.Where(batch => batch.LastZxid > after).Select(static batch => batch.Row).ToHashSet();
        if (wanted.Count == 0) yield break;
        foreach (var row in Rows())
        {
            if (!wanted.Remove(row.Number)) continue;
            yield return ((BatchAppended)HistorySerializer.Read(row.Bytes, row.Manifest)).ToBatch();
            // The next row may be unreadable.
            if (wanted.Count == 0) yield break;
        }
    }

    /// <summary>The latest tree that the files yield, with uncommitted transactions; null if they yield none.</summary>
    public ZnodeTree? ReadTree()
    {
        foreach (var snapshot in StartingPoints())
        {
            if ((snapshot.Number == 0 ? ZnodeTree.Empty : ReadSnapshot(snapshot)) is not { } tree) continue;
            if (!JournalContinues(snapshot)) return tree;
            var edit = tree.Edit();
            var count = 0L;
            foreach (var txn in Batches(after: tree.LastZxid).SelectMany(static batch => TxnCodec.Decode(batch)).Where(txn => txn.Header.Zxid > tree.LastZxid))
            {
                edit.ApplyUnanswered(txn);
                if (++count % 1024 == 0) _progress($"Applying transactions: {count}");
            }
            return edit.Commit();
        }
        return null;
    }

    /// <summary>The snapshot that the server would load, then the substitutes for a damaged one. Number 0 is the empty tree.</summary>
    IEnumerable<SnapshotRef> StartingPoints()
    {
        if (State.Snapshot.Number > 0 || Damage is null) yield return State.Snapshot;
        Damage ??= $"snapshot {State.Snapshot.Number} cannot be read";
        var newest = WithSnapshots(find => EarlyTree.FindNewest(PersistenceId, find));
        if (newest.Zxid > State.LastZxid) yield return newest;
        if (_startsFromEmptyTree) yield return default;
        foreach (var earlier in State.Earlier.Prepend(newest).Where(static snapshot => snapshot.Number > 0).Distinct()) yield return earlier;
    }

    bool JournalContinues(SnapshotRef snapshot) => snapshot == State.Snapshot || snapshot.Number == 0
        || _batches.Exists(batch => batch.LastZxid == snapshot.Zxid || batch.FirstZxid == snapshot.Zxid + 1);

    ZnodeTree? ReadSnapshot(SnapshotRef snapshot) => WithSnapshots(find =>
    {
        var parts = 0;
        return EarlyTree.Read(SnapshotNames.For(PersistenceId, snapshot.Number), snapshot, find, () =>
        {
            _progress($"Reading snapshot {snapshot.Number}: part {++parts}");
            return true;
        });
    });

    /// <summary>Reads from the snapshot store; returns the default value if what is read is missing or damaged.</summary>
    T? WithSnapshots<T>(Func<FindRow, T> read)
    {
        try
        {
            using var database = ReadOnlyDatabase.Open(_copy.Files.Snapshots);
            if (database is null) return default;
            var rows = new SnapshotRows(ZabSettings.Reference.GetConfig(_settings.Snapshots.Key), database.Connection);
            return read((name, criteria, take) => rows.Find(name, criteria, take));
        }
        catch (Exception e) when (e is SqliteException or UnreadableRowException or InvalidDataException)
        {
            return default;
        }
    }

    IEnumerable<StoredRow> Rows()
    {
        using var database = ReadOnlyDatabase.Open(_copy.Files.Journal);
        if (database is null) yield break;
        foreach (var row in JournalRows.Read(database.Connection, ZabSettings.Reference.GetConfig(_settings.Journal.Key), PersistenceId))
            yield return row;
    }

    void ReadJournal()
    {
        var last = 0L;
        try
        {
            foreach (var row in Rows().SkipWhile(static row => row.IsDeleted))
            {
                if (row.IsDeleted || (last > 0 && row.Number != last + 1)) return;
                Apply((HistoryEvent)HistorySerializer.Read(row.Bytes, row.Manifest), row.Number);
                last = row.Number;
                if (last % 256 == 0) _progress($"Reading the journal: row {last}");
            }
        }
        catch (Exception e) when (e is SqliteException or UnreadableRowException)
        {
            Damage ??= $"the journal cannot be read after row {last} ({e.Message.TrimEnd('.')})";
            return;
        }

        if (last == 0 && _copy.HasJournalRows)
            throw new RefusedException("The journal is not in its default table. Only data with the default table names can be inspected.");
    }

    void Apply(HistoryEvent stored, long row)
    {
        State.Apply(stored, row, keep: false);
        _startsFromEmptyTree |= row == 1;
        switch (stored)
        {
            case BatchAppended batch:
                _batches.Add(new JournalRow(row, batch.FirstZxid, batch.LastZxid));
                break;
            case HistoryTruncated truncated:
                while (_batches.Count > 0 && _batches[^1].LastZxid > truncated.KeepUpTo) _batches.RemoveAt(_batches.Count - 1);
                break;
            case HistoryReplaced:
                _batches.Clear();
                _startsFromEmptyTree = false;
                break;
        }
    }
}
