using System.Data.Common;
using Akka.Persistence.Sql.Config;
using Akka.Zab.History;
using Akka.Zab.Journal;
using Akka.Zab.Protocol;
using Akka.Zab.Tree;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Nemesis;

/// <summary>A contiguous segment of history.</summary>
/// <param name="After">The zxid that precedes it: 0, or that of the snapshot that replaced all earlier history.</param>
/// <param name="Batches">Its batches, in order.</param>
internal sealed record Segment(long After, IReadOnlyList<TxnBatch> Batches)
{
    public long End => Batches.Count == 0 ? After : Batches[^1].LastZxid;
}

/// <summary>
/// A copy of one server's journal. It is read while the server runs, because a snapshot from the leader replaces rows.
/// </summary>
/// <param name="server">The server's id.</param>
/// <param name="connect">Opens a read-only connection, which leaves the files as the server left them.</param>
internal sealed class JournalCopy(int server, Func<DbConnection> connect)
{
    private static readonly HistorySerializer _rows = new(null!);

    private static readonly EventJournalTableConfig _table =
        JournalRows.ConfigOf(ZabSettings.Reference.GetConfig("akka.zab.journal")).TableConfig.EventJournalTable;

    private readonly Lock _lock = new();
    private readonly List<Segment> _earlier = [];
    private readonly List<(long Number, HistoryEvent Row)> _read = [];
    private readonly HashSet<long> _startingPoints = [];
    private List<TxnBatch> _batches = [];
    private long _after;
    private long _lastRow;
    private long _lastSnapshot;
    private bool _hasRestarted;
    private bool _beganWithVote = true;
    private bool _isSuspended;

    /// <summary>The current history, and the history before each snapshot that the server received.</summary>
    public IEnumerable<Segment> Segments => _earlier.Append(Current);

    public long LastRow => _lastRow;

    public Segment Current => new(_after, _batches);

    /// <summary>False while the server has lost data and is not yet re-admitted as a voter.</summary>
    public bool HasVote { get; private set; } = true;

    /// <summary>The zxids of the snapshots from which the server has restarted or caught up.</summary>
    public IReadOnlyCollection<long> StartingPoints => _startingPoints;

    /// <summary>Records that the server starts from its last snapshot, whose row may not be read yet.</summary>
    public void NoteRestart()
    {
        lock (_lock)
        {
            _startingPoints.Add(_lastSnapshot);
            _hasRestarted = true;
        }
    }

    /// <summary>Reads the new rows, ignoring database errors.</summary>
    public void TryRead()
    {
        try
        {
            Read();
        }
        catch (Exception e) when (e is DbException or IOException or TimeoutException)
        {
            // The server is creating its tables, or the database is down.
        }
    }

    /// <summary>Reads the stopped server's last rows, has its journal deleted, and starts a new copy.</summary>
    /// <param name="lose">Deletes the journal.</param>
    public void Replace(Action lose)
    {
        lock (_lock)
        {
            TryRead();
            lose();
            StartOver();
        }
    }

    /// <summary>Stops reading while a file is damaged: SQLite would recover the files before the server sees them.</summary>
    public void Suspend()
    {
        lock (_lock)
        {
            TryRead();
            _isSuspended = true;
        }
    }

    /// <summary>Reads again after <see cref="Suspend"/>.</summary>
    /// <param name="isNew">
    /// True if the server has begun another journal. Otherwise it may have dropped its last write as torn and reused the row
    /// number, so all rows are read again.
    /// </param>
    public void Resume(bool isNew)
    {
        lock (_lock)
        {
            if (isNew) StartOver();
            (_lastRow, HasVote, _isSuspended) = (0, false, false);
            TryRead();
        }
    }

    /// <summary>Reads the new rows.</summary>
    public void Read()
    {
        lock (_lock) ReadRows();
    }

    private void StartOver()
    {
        _earlier.Add(Current);
        _read.Clear();
        (_after, _batches, _lastRow, HasVote, _beganWithVote) = (0, [], 0, false, false);
    }

    /// <summary>Returns to the state before a row. Rows before it may have been deleted from the journal since.</summary>
    private void RewindTo(long number)
    {
        _read.RemoveAll(read => read.Number >= number);
        (_after, _batches, HasVote) = (0, [], _beganWithVote);
        foreach (var (_, row) in _read) Apply(row);
    }

    private void ReadRows()
    {
        if (_isSuspended) return;
        using var connection = connect();
        connection.Open();
        foreach (var (number, message, manifest) in NewRows(connection))
        {
            var next = (HistoryEvent)_rows.FromBinary(message, manifest);
            if (_lastRow == 0) RewindTo(number);
            Apply(next);
            _lastRow = number;
            _read.Add((_lastRow, next));
        }
        if (_hasRestarted) _startingPoints.Add(_lastSnapshot);
        _hasRestarted = false;
    }

    private IEnumerable<(long Number, byte[] Message, string Manifest)> NewRows(DbConnection connection)
    {
        // The marker and the table must be of one moment, because a stop moves rows between them.
        using var command = connection.CreateCommand();
        TailMarker? marker = null;
        if (connection is SqliteConnection file)
        {
            command.CommandText = "BEGIN";
            command.ExecuteNonQuery();
            marker = TailMarker.Find(file, _table, $"zab-{server}");
        }
        // A row that was deleted from the tail leaves only its number.
        command.CommandText =
            $"""
            SELECT sequence_number, message, manifest FROM journal
            WHERE persistence_id = 'zab-{server}' AND sequence_number > {_lastRow} AND manifest NOT IN ('', 'tail/1')
            ORDER BY sequence_number
            """;
        using var row = command.ExecuteReader();
        while (row.Read())
            yield return (row.GetInt64(0), row.GetFieldValue<byte[]>(1), row.GetString(2));
        if (marker is null) yield break;
        foreach (var next in new TailScan(connection.DataSource, marker).Rows(Math.Max(_lastRow + 1, marker.FirstRow)))
            yield return (next.SequenceNumber, next.Message, next.Manifest);
    }

    private void Apply(HistoryEvent row)
    {
        switch (row)
        {
            case BatchAppended batch:
                _batches.Add(batch.ToBatch());
                break;
            case VoteChanged changed:
                HasVote = changed.Vote.HasVote();
                break;
            case HistoryTruncated truncated:
                _batches.RemoveAll(batch => batch.LastZxid > truncated.KeepUpTo);
                break;
            case SnapshotTaken taken:
                _lastSnapshot = taken.Snapshot.Zxid;
                break;
            case HistoryReplaced replaced:
                _startingPoints.Add(replaced.Snapshot.Zxid);
                _earlier.Add(Current);
                (_after, _batches) = (replaced.Snapshot.Zxid, []);
                break;
        }
    }
}
