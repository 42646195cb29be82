using Akka.Configuration;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Tree;
using Microsoft.Data.Sqlite;

namespace Akka.Zab.Offline;

/// <summary>What a path holds.</summary>
internal enum SourceKind
{
    BackupFile,

    /// <summary>A folder of scheduled backups, or a history folder.</summary>
    Archive,

    /// <summary>Any other folder. Its databases or its history may be missing.</summary>
    DataFolder,
}

/// <summary>A transaction of a journal or an archive.</summary>
internal readonly record struct StoredTxn(LoggedTxn Txn, TxnAuthor? Author, bool IsCommitted);

/// <summary>
/// Reads the stored data at a path without changing it. Every method reports data that is missing or cannot be read
/// with a <see cref="BackupException"/>.
/// </summary>
internal sealed class StoredSource : IDisposable
{
    private readonly string path;
    private readonly Action<string>? progress;
    private readonly CancellationToken cancellation;
    private FolderCopy? copy;
    private InspectedFolder? databases;

    private StoredSource(string path, Action<string>? progress, CancellationToken cancellation)
    {
        (this.path, this.progress, this.cancellation) = (path, progress, cancellation);
        Kind = !Directory.Exists(path) ? SourceKind.BackupFile
            : !FolderCopy.HasDatabases(path) && (HasArchive(path) || IsRun(path)) ? SourceKind.Archive
            : SourceKind.DataFolder;
    }

    public SourceKind Kind { get; }

    /// <summary>True if a journal may have later writes than the history, which is written in the background.</summary>
    public bool HasJournal => DataFolder.HasJournal(path);

    /// <summary>A sentence about the damage that <see cref="Databases"/> have shown so far; otherwise null.</summary>
    public string? DatabaseDamage =>
        databases?.Damage is { } damage ? $"The data in {path} is damaged: {damage}." : null;

    /// <summary>Receives the number of bytes of backups and history that were read so far.</summary>
    public Action<long>? BytesRead { get; set; }

    /// <param name="path">A backup file, a folder of scheduled backups, a history folder or a data folder.</param>
    /// <param name="progress">Receives a line about the work in progress.</param>
    /// <param name="cancellation">Cancels all reads.</param>
    public static StoredSource Open(
        string path, Action<string>? progress = null, CancellationToken cancellation = default)
    {
        if (!Path.Exists(path))
            throw new BackupException($"The file or folder '{path}' does not exist.");
        if (File.Exists(path) && Path.GetFileName(path) is DataFolder.JournalName or DataFolder.SnapshotsName)
            throw new BackupException($"{path} is only a part of a server's data. Give the folder that contains it.");
        return new StoredSource(path, progress, cancellation);
    }

    /// <summary>True if a running server holds a data folder.</summary>
    public static bool IsInUse(string folder) => FolderCopy.IsInUse(folder);

    /// <summary>Checks a backup file without building its tree.</summary>
    public BackupSummary VerifyFile() => BackupSource.Verify(path, Reporter("Verifying"));

    /// <summary>Checks a folder: its backups or history, and the databases of a stopped server.</summary>
    public SourceCheck Verify() => Guard(() =>
    {
        if (Kind == SourceKind.BackupFile)
            throw new BackupException($"{path} is a file, not a folder.");
        if (Kind == SourceKind.Archive)
            return new SourceCheck(CheckArchive());
        if (!FolderCopy.HasDatabases(path))
            return HistoryOnly("the folder has none. They are lost, or the server uses another database.");
        var hasHistory = HasArchive(path) || HasArchive(Path.Combine(path, HistoryArchive.FolderName));
        if (databases is null && hasHistory && FolderCopy.IsInUse(path))
            return HistoryOnly("a running server uses them. To check them, stop it.");
        var tree = LatestTree();
        return new SourceCheck(hasHistory ? CheckHistory() : new BackupFolderInfo([], []))
        {
            Databases = databases,
            Tree = tree,
            DatabaseDamage = DatabaseDamage,
            DatabaseWarnings = [.. Databases().Warnings()],
        };
    });

    /// <summary>Reads a state of a backup or a history.</summary>
    /// <param name="point">The point in a folder; null for the latest.</param>
    public LoadedBackup TreeAt(HistoryPoint? point)
    {
        var backup = Guard(() => BackupSource.Load(path, point, Reporter("Reading"), cancellation));
        var warning = $"Only the history of {path} was read. Its journal may have later writes.";
        return point is null && HasJournal ? backup with { Warnings = [.. backup.Warnings, warning] } : backup;
    }

    /// <summary>Reads and checks a copy of a stopped server's databases, once.</summary>
    public InspectedFolder Databases() =>
        databases ??= Guard(() => new InspectedFolder(copy ??= FolderCopy.Of(path, Report), Report));

    /// <summary>The latest tree of <see cref="Databases"/>; null if they are too damaged.</summary>
    public ZnodeTree? LatestTree() => Guard(Databases().ReadTree);

    /// <summary>The transactions of a data folder's journal or of an archive, oldest first.</summary>
    /// <param name="note">Receives a sentence about each part that is left out.</param>
    public IEnumerable<StoredTxn> Transactions(Action<string> note)
    {
        var (batches, committed) = Kind == SourceKind.DataFolder
            ? (Databases().Batches(), Databases().Committed)
            : (InspectedArchive.Batches(path, note), long.MaxValue);
        return GuardEach(batches.SelectMany(batch => TxnCodec.Decode(batch).Zip(
            AuthorCodec.Decode(batch), (txn, author) => new StoredTxn(txn, author, txn.Header.Zxid <= committed))));
    }

    /// <summary>Deletes the copy of the databases.</summary>
    public void Dispose() => copy?.Dispose();

    private static bool IsRun(string folder) =>
        new DirectoryInfo(folder).Name.Split('-') is ["timeline", _, "run", _];

    private static bool HasArchive(string folder)
    {
        try
        {
            return Directory.Exists(folder) && Directory.EnumerateDirectories(folder, "server-*").Prepend(folder)
                .Any(static candidate => ArchiveRun.List(candidate).Count > 0);
        }
        catch (Exception e) when (BackupFolder.IsFault(e))
        {
            // Reading the archive reports the fault, and may do without that server's files.
            return true;
        }
    }

    private BackupFolderInfo CheckArchive() => BackupFolderCheck.Run(BackupFolder.Open(path), Reporter("Verifying"));

    /// <summary>A history without a usable backup must not hide the result for the databases.</summary>
    private BackupFolderInfo CheckHistory()
    {
        try
        {
            return CheckArchive();
        }
        catch (BackupException)
        {
            return new BackupFolderInfo([], [$"The history in {path} has no point that can be read."]);
        }
    }

    private SourceCheck HistoryOnly(string reason) =>
        new(CheckArchive()) { Unchecked = $"The journal and the snapshots of {path} were not checked: {reason}" };

    private Action<long> Reporter(string activity) => bytes =>
    {
        Report($"{activity}: {bytes >> 20} MiB");
        BytesRead?.Invoke(bytes);
    };

    private void Report(string text)
    {
        cancellation.ThrowIfCancellationRequested();
        progress?.Invoke(text);
    }

    private IEnumerable<T> GuardEach<T>(IEnumerable<T> items)
    {
        using var item = items.GetEnumerator();
        for (Func<bool> next = item.MoveNext; Guard(next);)
            yield return item.Current;
    }

    private T Guard<T>(Func<T> read)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            return read();
        }
        catch (Exception e) when (BackupFolder.IsFault(e)
            || e is UnverifiableException or SqliteException or ConfigurationException or InvariantViolatedException)
        {
            throw new BackupException($"{path}: {e.Message}", e);
        }
    }
}
