using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.History;

namespace Akka.Zab.Hosting;

/// <summary>The folder in which a server keeps what must survive. Held by one server at a time.</summary>
internal sealed class DataFolder : IDisposable
{
    /// <summary>The name of the file by which the folder is held.</summary>
    public const string LockFile = "lock";

    public const string JournalName = "journal.db";
    public const string SnapshotsName = "snapshots.db";
    public const string MarkName = "high-water-mark";

    private readonly FileStream _lock;

    private DataFolder(string path, FileStream held)
    {
        Path = path;
        _lock = held;
    }

    /// <summary>The folder, absolute.</summary>
    public string Path { get; }

    public string Journal => System.IO.Path.Combine(Path, JournalName);

    public string Snapshots => System.IO.Path.Combine(Path, SnapshotsName);

    /// <summary>The lock on a journal outside the folder, which is released with it; null if there is none.</summary>
    public JournalLock? JournalLock { get; set; }

    /// <summary>The file of the <see cref="HighWaterMark"/>.</summary>
    public string Mark => System.IO.Path.Combine(Path, MarkName);

    /// <summary>
    /// Makes the folder if it is not there, and takes hold of it: the operating system lets go when the process ends,
    /// however it ends.
    /// </summary>
    /// <exception cref="ConfigurationException">It cannot be used, or another server holds it.</exception>
    public static DataFolder Open(string path)
    {
        var lockFile = System.IO.Path.Combine(path, LockFile);
        try
        {
            OwnerOnly.CreateFolder(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable(path, $"cannot be created: {e.Message}");
        }
        try
        {
            var held = OwnerOnly.Lock(lockFile);
            var folder = new DataFolder(path, held);
            folder.RefuseForeignFiles();
            return folder;
        }
        catch (IOException e) when (OwnerOnly.IsLockHeld(e))
        {
            throw Unusable(path, "is in use by another server.");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable(path, $"cannot be written to: {e.Message}");
        }
    }

    /// <summary>True if a path is a folder with a server's journal.</summary>
    public static bool HasJournal(string path) => File.Exists(System.IO.Path.Combine(path, JournalName));

    /// <summary>Returns a warning if other users can read the folder; otherwise null.</summary>
    public string? FindOpenAccess() => OwnerOnly.IsOpenToOthers(Path)
        ? $"Other users of this machine can read the data folder {Path}, which holds all znodes and the passwords of "
            + $"the sessions. Restrict it: {OwnerOnly.RestrictCommand(Path)}"
        : null;

    private static ConfigurationException Unusable(string path, string why, Exception? cause = null) =>
        new SettingProblem($"The folder {path} of akka.zab.data-dir {why}", "akka.zab.data-dir").ToException(cause);

    // SQLite would open them to read only, and the first write would fail. Nobody else has them open: the folder is held.
    private void RefuseForeignFiles()
    {
        foreach (var file in (string[])[Journal, Snapshots, Mark])
        {
            try
            {
                if (File.Exists(file)) File.Open(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                Dispose();
                throw;
            }
        }
    }

    /// <summary>Opens the high-water mark of a server.</summary>
    /// <exception cref="ConfigurationException">The file cannot be written.</exception>
    public HighWaterMark OpenMark(int server) => Access(() => new HighWaterMark(Mark, server));

    /// <summary>Reads the marks of a lone epoch and of a forced recovery.</summary>
    /// <exception cref="ConfigurationException">The files cannot be read.</exception>
    public IFolderMarks OpenFolderMarks() => Access(() => new FolderMarks(Path));

    /// <summary>Works with the folder's files, and reports their errors as those of the setting.</summary>
    /// <exception cref="ConfigurationException">A file cannot be read or written.</exception>
    public T Access<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable(Path, $"cannot be used: {e.Message}", e);
        }
    }

    /// <inheritdoc cref="Access{T}"/>
    public void Access(Action work) => Access(() =>
    {
        work();
        return true;
    });

    /// <summary>Deletes everything in the folder but the file by which it is held.</summary>
    public void Clear()
    {
        foreach (var folder in Directory.GetDirectories(Path))
            BusyFiles.Retry(() => Directory.Delete(folder, recursive: true));
        foreach (var file in Directory.GetFiles(Path))
            if (System.IO.Path.GetFileName(file) is not (LockFile or RestoreMarker.Name))
                BusyFiles.Retry(() => File.Delete(file));
        RestoreMarker.Remove(this);
    }

    /// <summary>Lets go of the folder.</summary>
    public void Dispose()
    {
        JournalLock?.Dispose();
        _lock.Dispose();
    }
}
