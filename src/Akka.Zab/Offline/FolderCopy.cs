using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Offline;

/// <summary>
/// A private, temporary copy of a stopped server's databases. Even a read-only SQLite connection creates and rewrites the
/// index of a write-ahead log, so the originals are never opened as databases.
/// </summary>
internal sealed class FolderCopy : IDisposable
{
    private const string Journal = DataFolder.JournalName;
    private const string Snapshots = DataFolder.SnapshotsName;
    private const string MarkFile = DataFolder.MarkName;

    private static readonly string[] _names =
        [Journal, Journal + "-wal", Journal + "-shm", Snapshots, Snapshots + "-wal", Snapshots + "-shm"];

    private readonly string _source;
    private readonly string _folder = CreateFolder();

    private FolderCopy(string source) => _source = source;

    public DatabaseFiles Files => new(Path.Combine(_folder, Journal), Path.Combine(_folder, Snapshots));

    /// <summary>The server whose data this is; null if no readable file says so.</summary>
    public int? ServerId { get; private set; }

    /// <summary>True if the journal's file has rows of a server, in whichever table.</summary>
    public bool HasJournalRows { get; private set; }

    public MarkValue? Mark { get; private set; }

    /// <summary>True if a restore into the folder did not finish.</summary>
    public bool IsIncomplete => RestoreMarker.IsIn(_source);

    /// <summary>True if a folder has a file of either database.</summary>
    public static bool HasDatabases(string folder) => _names.Any(name => File.Exists(Path.Combine(folder, name)));

    /// <summary>True if a server holds the folder.</summary>
    public static bool IsInUse(string folder)
    {
        if (!File.Exists(Path.Combine(folder, DataFolder.LockFile))) return false;
        using var held = TryLock(folder);
        return held is null;
    }

    /// <exception cref="BackupException">The server is running, or the folder has no SQLite data.</exception>
    public static FolderCopy Of(string source, Action<string> progress)
    {
        // Listing the folder reports a missing permission, which File.Exists hides.
        var entries = Directory.GetFileSystemEntries(source).Select(static entry => Path.GetFileName(entry)).ToHashSet();
        if (!entries.Overlaps(_names)) throw new BackupException($"{source} {WhyNoData(entries)}");
        using var held = !entries.Contains(DataFolder.LockFile) ? null : TryLock(source) ?? throw new BackupException(
            $"{source} is in use by a running server. "
            + "Stop the server, or inspect a backup or the server's history folder.");
        var copy = new FolderCopy(source);
        try
        {
            copy.Fill(entries, progress);
            return copy;
        }
        catch
        {
            copy.Dispose();
            throw;
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static string CreateFolder()
    {
        try
        {
            return Directory.CreateTempSubdirectory("zab-inspect-").FullName;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new BackupException(
                $"The databases are read from a copy, but {Path.GetTempPath()} cannot be written. "
                + "Set TMPDIR to another folder.");
        }
    }

    private static string WhyNoData(HashSet<string> entries) =>
        entries.Contains("version-2") || entries.Any(IsZooKeeperFile)
            ? "holds data of Apache ZooKeeper, which this command cannot read. 'zab migrate check' reads it."
        : entries.Contains("PG_VERSION") ? "is a data folder of PostgreSQL. Only SQLite data and backups can be inspected."
        : entries.Contains(DataFolder.LockFile) || entries.Contains(MarkFile)
            ? $"is a server's folder without {Journal}: "
                + "the server keeps its data in PostgreSQL or another database, or the files are lost. "
                + "Only SQLite data in the folder, its history folder and backups can be inspected."
        : $"is not a server's data folder: it has no {Journal}."
            + (entries.Contains("1") ? " The folder of 'zab dev' has a subfolder for each server." : "");

    private static bool IsZooKeeperFile(string name) =>
        name.Split('.') is ["log" or "snapshot", var zxid] && zxid.All(char.IsAsciiHexDigit);

    /// <summary>Takes a shared lock, which keeps a server from starting during the copy.</summary>
    private static FileStream? TryLock(string source)
    {
        try
        {
            return new FileStream(Path.Combine(source, DataFolder.LockFile), FileMode.Open, FileAccess.Read, FileShare.Read);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static int? OwnerOf(string file)
    {
        try
        {
            using var database = ReadOnlyDatabase.Open(file);
            return database is null ? null : DataOwner.Find(database.Connection) is { } id and >= 1 and <= byte.MaxValue ? id : null;
        }
        catch (SqliteException e) when (ReadOnlyDatabase.MeansDamage(e))
        {
            return null;
        }
    }

    /// <summary>Returns the existing files of a database, each with its name in the copy.</summary>
    private IEnumerable<(string Name, string File)> OriginalsOf(string name, HashSet<string> entries)
    {
        var database = Path.Combine(_source, name);
        if (RealPath.OfDatabase(database) is var target && target != database && !File.Exists(target))
            throw new BackupException(
                $"{database} is a link to {target}, which cannot be reached. Check its mount and its permissions.");
        return DatabaseFiles.SuffixesOf(target).Select(suffix => (Name: name + suffix, File: target + suffix))
            .Where(part => target == database ? entries.Contains(part.Name) : File.Exists(part.File));
    }

    private void Fill(HashSet<string> entries, Action<string> progress)
    {
        var originals = OriginalsOf(Journal, entries).Concat(OriginalsOf(Snapshots, entries)).ToDictionary();
        foreach (var (name, original) in originals) Copy(original, name, progress);
        var mark = Path.Combine(_source, MarkFile);
        var inJournal = OwnerOf(Files.Journal);
        HasJournalRows = inJournal is not null;
        ServerId = inJournal ?? OwnerOf(Files.Snapshots)
            ?? Enumerable.Range(1, byte.MaxValue).Where(id => HighWaterMark.Read(mark, id) is not null).Cast<int?>().FirstOrDefault();
        Mark = ServerId is { } server ? HighWaterMark.Read(mark, server) : null;

        // Reading has created logs and rebuilt their indexes, which would hide a deleted log from the storage check.
        foreach (var name in _names)
        {
            if (!originals.TryGetValue(name, out var original)) File.Delete(Path.Combine(_folder, name));
            else if (name.EndsWith("-shm", StringComparison.Ordinal)) Copy(original, name, progress);
        }
    }

    /// <summary>Copies the content only: <see cref="File.Copy(string, string)"/> would keep a read-only mode.</summary>
    private void Copy(string original, string name, Action<string> progress)
    {
        using var from = File.OpenRead(original);
        using var to = File.Create(Path.Combine(_folder, name));
        var buffer = new byte[1 << 20];
        while (from.Read(buffer) is > 0 and var count)
        {
            to.Write(buffer, 0, count);
            progress($"Copying {name}: {to.Position >> 20} MiB");
        }
    }
}
