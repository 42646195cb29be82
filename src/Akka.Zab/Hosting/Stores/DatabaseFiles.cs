using Akka.Configuration;
using Akka.Zab.Journal;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Hosting;

/// <summary>The two SQLite files of a server. No other program uses them, so the server may verify them and move them aside.</summary>
/// <param name="Journal">The journal's file, absolute.</param>
/// <param name="Snapshots">The snapshots' file, absolute; may be the journal's.</param>
internal sealed record DatabaseFiles(string Journal, string Snapshots)
{
    /// <summary>
    /// The files of a server; null if a store is another kind of database, is shared, or has a plug-in or event adapters
    /// whose rows this program cannot check.
    /// </summary>
    /// <param name="config">The configuration of the actor system, with the defaults.</param>
    public static DatabaseFiles? Of(ZabSettings settings, Config config, DataFolder folder)
    {
        if (!IsSql(settings.Journal, config) || !IsSql(settings.Snapshots, config)
            || config.GetConfig($"{settings.Journal.Key}.event-adapter-bindings") is { IsEmpty: false })
        {
            return null;
        }

        return FileOf(settings.Journal, folder.Journal, settings.ServerId) is { } journal
            && FileOf(settings.Snapshots, folder.Snapshots, settings.ServerId) is { } snapshots
            ? new DatabaseFiles(journal, snapshots) : null;
    }

    /// <summary>True if one of the supported plug-ins writes a store. Others, such as one in memory, need not be durable.</summary>
    public static bool IsSql(StoreSettings store, Config config) => config.GetString($"{store.Key}.class") is { } plugIn
        && (plugIn.StartsWith("Akka.Zab.Journal.", StringComparison.Ordinal)
            || plugIn.StartsWith("Akka.Persistence.Sql.", StringComparison.Ordinal));

    /// <summary>The file that a connection string names; null for other databases, URIs and databases in memory.</summary>
    public static string? NamedFile(StoreSettings store) =>
        store.IsSqlite && new SqliteConnectionStringBuilder(store.ConnectionString) is
        { Mode: SqliteOpenMode.ReadWriteCreate or SqliteOpenMode.ReadWrite, DataSource: { Length: > 0 } source }
        && source[0] is not (':' or '|') && !source.StartsWith("file:", StringComparison.OrdinalIgnoreCase)
            ? Path.GetFullPath(source) : null;

    /// <summary>The journal's file, in the data folder or elsewhere; null if it has none.</summary>
    public static string? JournalOf(ZabSettings settings) => PathOf(settings, settings.Journal, DataFolder.JournalName);

    /// <summary>The snapshots' file, in the data folder or elsewhere; null if they have none.</summary>
    public static string? SnapshotsOf(ZabSettings settings) =>
        PathOf(settings, settings.Snapshots, DataFolder.SnapshotsName);

    /// <summary>The endings of a database's tail, and of its log index, log and main file, which need not exist.</summary>
    public static string[] SuffixesOf(string database) =>
        [.. TailFile.List(database).Select(TailFile.SuffixOf), "-shm", "-wal", ""];

    /// <summary>The paths of those files.</summary>
    public static string[] PartsOf(string database) =>
        Array.ConvertAll(SuffixesOf(database), suffix => RealPath.OfDatabase(database) + suffix);

    /// <summary>The folder into which the journal's files are set aside under a name.</summary>
    public string FolderFor(string name) => FolderFor(Journal, name);

    /// <summary>
    /// Moves each file into a new folder beside it. The journal is moved last, so that an interruption does not leave snapshots
    /// without a journal, which the next start would report as new damage.
    /// </summary>
    public void MoveTo(string name) => SetAside(name, DurableFiles.Move);

    /// <summary>Copies the files into a new folder beside each.</summary>
    public void CopyTo(string name) => SetAside(name, DurableFiles.Copy);

    /// <summary>The files as they were set aside under a name.</summary>
    public DatabaseFiles In(string name) => new(AsidePath(Journal, name), AsidePath(Snapshots, name));

    /// <summary>Replaces the files by copies of others.</summary>
    public void ReplaceWith(DatabaseFiles source)
    {
        foreach (var (from, to) in new[] { (source.Snapshots, Snapshots), (source.Journal, Journal) }.Distinct())
        {
            foreach (var suffix in SuffixesOf(to).Union(SuffixesOf(from)))
            {
                var (original, copy) = (RealPath.OfDatabase(from) + suffix, RealPath.OfDatabase(to) + suffix);
                File.Delete(copy);
                if (File.Exists(original))
                    DurableFiles.Copy(original, copy);
            }
        }
    }

    /// <summary>Closes the connections that an earlier member of this process has left in the pool.</summary>
    public static void ClosePooledConnections(ZabSettings settings, DataFolder folder)
    {
        foreach (var (store, file) in new[] { (settings.Journal, folder.Journal), (settings.Snapshots, folder.Snapshots) })
        {
            if (store.IsSqlite)
                ConnectionPool.Close(store.ConnectionString.Length > 0 ? store.ConnectionString : SqliteFile.ConnectionString(file));
        }
    }

    private static string? PathOf(ZabSettings settings, StoreSettings store, string defaultName) =>
        store.ConnectionString.Length == 0 ? Path.Combine(settings.DataFolder, defaultName) : NamedFile(store);

    private static string? FileOf(StoreSettings store, string defaultFile, int server) =>
        store.ConnectionString.Length == 0 ? defaultFile
        : NamedFile(store) is { } file && !DataOwner.IsShared(file, server) ? file
        : null;

    private static string FolderFor(string database, string name) => Path.Combine(Path.GetDirectoryName(database)!, name);

    private static string AsidePath(string file, string name) =>
        Path.Combine(FolderFor(file, name), Path.GetFileName(file));

    private void SetAside(string name, Action<string, string> transfer)
    {
        foreach (var paths in new[] { Snapshots, Journal }.Distinct().GroupBy(RealPath.OfDatabase))
        {
            var target = paths.Key;
            foreach (var file in PartsOf(target).Where(File.Exists))
            {
                OwnerOnly.CreateFolder(FolderFor(target, name));
                transfer(file, AsidePath(file, name));
            }

            // A linked database stays on its disk. Its link needs a target, or the next start is refused.
            foreach (var link in paths.Where(path => path != target && File.Exists(AsidePath(target, name))))
            {
                OwnerOnly.CreateFile(target);
                DurableFiles.SyncParent(target);
                OwnerOnly.CreateFolder(FolderFor(link, name));
                File.CreateSymbolicLink(AsidePath(link, name), AsidePath(target, name));
                DurableFiles.SyncParent(AsidePath(link, name));
            }
        }
    }
}
