using Microsoft.Data.Sqlite;
using Microsoft.Win32.SafeHandles;
using SQLitePCL;

namespace Akka.Zab.Journal;

/// <summary>
/// Syncs and checkpoints a connection's write-ahead log (WAL) in place of SQLite, whose fsync also commits the file
/// system's journal, and whose automatic checkpoints discard their errors. Linux only, and not thread-safe.
/// </summary>
internal sealed class SyncedLog : IDisposable
{
    /// <summary>Leaves both jobs to this class. SQLite still syncs the log's header, and within a checkpoint.</summary>
    public const string Pragmas = "PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0";

    private const int ENOSPC = 28;

    private readonly sqlite3 _connection;
    private readonly string _connectionString, _path;
    private readonly long _checkpointPages;

    // Linux reports a failed write-back to the handles that were open then, so this one closes after the connection.
    private readonly SafeFileHandle _handle;
    private long _pages;
    private SyncFailedException? _failure;

    /// <param name="connection">Has read the database in WAL mode, after which SQLite never replaces the log.</param>
    /// <param name="connectionString">Identifies the pool of other connections to the file.</param>
    /// <param name="checkpointPages">The size of the log at which it is checkpointed.</param>
    public SyncedLog(sqlite3 connection, string connectionString, long checkpointPages)
    {
        (_connection, _connectionString, _checkpointPages) = (connection, connectionString, checkpointPages);
        // SQLite has resolved symbolic links in this name.
        _path = WriteAheadLog.Of(raw.sqlite3_db_filename(connection, "main").utf8_to_string());
        _handle = File.OpenHandle(_path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
    }

    /// <summary>
    /// Makes the existing log durable. After a failed sync, its last frames may be only in the cache, and new ones
    /// would follow a hole.
    /// </summary>
    public void Recover() => Guard(() =>
    {
        if (RandomAccess.GetLength(_handle) > 0 && !TryCheckpoint(raw.SQLITE_CHECKPOINT_TRUNCATE))
            Rewrite();
        DurableFiles.SyncData(_handle, _path);
        DurableFiles.SyncParent(_path);
    });

    /// <summary>Runs statements, and makes them durable unless they leave a transaction open.</summary>
    /// <exception cref="SyncFailedException">This or an earlier sync has failed.</exception>
    public void Change(Action statements) => Guard(() =>
    {
        statements();
        if (raw.sqlite3_get_autocommit(_connection) == 0)
            return;
        DurableFiles.SyncData(_handle, _path);
        _ = raw.sqlite3_db_status(_connection, raw.SQLITE_DBSTATUS_CACHE_WRITE, out var written, out _, resetFlg: 1);
        _pages += written;
        if (_pages >= _checkpointPages && TryCheckpoint(raw.SQLITE_CHECKPOINT_PASSIVE))
            _pages = 0;
    });

    /// <exception cref="SyncFailedException">A sync has failed.</exception>
    public void ThrowIfFailed()
    {
        if (_failure is not null)
            throw _failure;
    }

    public void Dispose() => _handle.Dispose();

    private static bool IsFailedSync(int code) => code is raw.SQLITE_IOERR_FSYNC or raw.SQLITE_IOERR_DIR_FSYNC;

    private void Guard(Action work)
    {
        ThrowIfFailed();
        try
        {
            work();
        }
        catch (SyncFailedException e)
        {
            throw Fail(e);
        }
        catch (SqliteException e) when (IsFailedSync(e.SqliteExtendedErrorCode))
        {
            throw Fail(new SyncFailedException($"{_path} or its database", e.Message));
        }
    }

    private SyncFailedException Fail(SyncFailedException failure)
    {
        _failure = failure;
        // The last connection to close would sync again, and copy unverified frames into the database.
        _ = raw.sqlite3_db_config(_connection, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);
        ConnectionPool.Close(_connectionString);
        return failure;
    }

    /// <summary>Returns false if the log is still needed, for example because of a reader or a full disk.</summary>
    private bool TryCheckpoint(int mode)
    {
        var result = raw.sqlite3_wal_checkpoint_v2(_connection, "main", mode, out var frames, out var copied);
        if (result != raw.SQLITE_OK && IsFailedSync(raw.sqlite3_extended_errcode(_connection)))
            SqliteException.ThrowExceptionForRC(result, _connection);
        return result == raw.SQLITE_OK && copied == frames;
    }

    /// <summary>Writes the log over itself under the write lock, so that the next sync stores all of it.</summary>
    private void Rewrite()
    {
        SqliteException.ThrowExceptionForRC(raw.sqlite3_exec(_connection, "BEGIN IMMEDIATE"), _connection);
        try
        {
            var buffer = new byte[64 << 10];
            for (var at = 0L; RandomAccess.Read(_handle, buffer, at) is > 0 and var length; at += length)
                RandomAccess.Write(_handle, buffer.AsSpan(0, length), at);
        }
        catch (IOException e) when (e.HResult == ENOSPC)
        {
            // A copy-on-write file system needs space for this, and the journal waits for space.
            throw new SqliteException(e.Message, raw.SQLITE_FULL);
        }
        finally
        {
            _ = raw.sqlite3_exec(_connection, "ROLLBACK");
        }
    }
}
