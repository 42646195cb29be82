using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Akka.Zab.Journal;

/// <summary>
/// A SQLite file that may be damaged, opened so that it stays as it is. A writable connection would checkpoint and delete
/// the write-ahead log when it closes, including everything behind an invalid frame.
/// </summary>
internal sealed class ReadOnlyDatabase : IDisposable
{
    private const int WriteVersionOffset = 18;
    private const int NewestWriteVersion = 2;
    private const int SQLITE_IOERR_CORRUPTFS = raw.SQLITE_IOERR | (33 << 8);

    private readonly string path;

    private ReadOnlyDatabase(string path)
    {
        this.path = path;
        Connection = SqliteLibrary.CreateConnection(
            new SqliteConnectionStringBuilder { DataSource = path, Mode = SqliteOpenMode.ReadOnly, Pooling = false }.ToString());
        Connection.Open();
    }

    public SqliteConnection Connection { get; }

    /// <summary>Opens a file; null if it is missing or empty, in which case SQLite would delete its write-ahead log.</summary>
    /// <exception cref="SqliteException">The file cannot be opened.</exception>
    public static ReadOnlyDatabase? Open(string path) => IsEmpty(path) ? null : new ReadOnlyDatabase(path);

    /// <summary>True if SQLite treats the file as a new database, as it does with a file of a single byte.</summary>
    public static bool IsEmpty(string path) => Length(path) <= 1;

    /// <summary>
    /// Describes damage that SQLite would not report when it reads the file; null if there is none. No connection of this
    /// process may be open, because closing the file releases their locks.
    /// </summary>
    public static string? FindFileDamage(string path)
    {
        var name = Path.GetFileName(path);
        if (Length(path) <= WriteVersionOffset)
        {
            return Length(WriteAheadLog.Of(path)) > 0 ? $"{name} is missing or empty, but its write-ahead log exists"
                : TailFile.List(path).Count > 0 ? $"{name} is missing or empty, but its tail exists"
                : null;
        }

        using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        Span<byte> version = stackalloc byte[1];
        RandomAccess.Read(file, version, WriteVersionOffset);
        return version[0] > NewestWriteVersion ? $"the header of {name} is invalid" : null;
    }

    /// <summary>True if an error comes from the content of a file, or from a sector that cannot be read.</summary>
    public static bool MeansDamage(SqliteException e) =>
        e.SqliteErrorCode is raw.SQLITE_CORRUPT or raw.SQLITE_NOTADB or raw.SQLITE_ERROR or raw.SQLITE_TOOBIG
        || e.SqliteExtendedErrorCode is raw.SQLITE_IOERR_READ or raw.SQLITE_IOERR_SHORT_READ or SQLITE_IOERR_CORRUPTFS;

    /// <summary>Checks pages, indexes and the free list; returns the first finding, or null.</summary>
    public string? FindPageDamage()
    {
        using var command = Connection.CreateCommand();
        command.CommandText = "PRAGMA integrity_check(1)";
        var finding = $"{command.ExecuteScalar()}";
        return finding == "ok" ? null : $"{Path.GetFileName(path)} fails SQLite's integrity check ({finding.Split('\n')[^1]})";
    }

    public void Dispose() => Connection.Dispose();

    private static long Length(string path) =>
        new FileInfo(RealPath.OfDatabase(path)) is { Exists: true } file ? file.Length : 0;
}
