using Akka.Zab.Server.Host;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Backups;

/// <summary>A file was renamed, and the sync of its folder has failed.</summary>
internal sealed class UnsyncedNameException(string message) : IOException(message);

/// <summary>A temporary file beside the path of a backup or an export, which either replaces that path or is deleted.</summary>
internal sealed class BackupTarget : IDisposable
{
    private readonly string _path;

    /// <exception cref="RefusedException">The path cannot be a regular file.</exception>
    public BackupTarget(string path, string example = "zab.backup")
    {
        if (path is "" or "-") throw new RefusedException("FILE must be the path of a file.", ExitCode.Usage);
        if (Directory.Exists(path) || Path.EndsInDirectorySeparator(path))
            throw new RefusedException($"{path} is a folder. Give the path of a file, such as {Path.Combine(path, example)}.");
        var file = new FileInfo(path);
        // A symbolic link stays, and the file that it points to is replaced.
        _path = file.LinkTarget is null ? file.FullName : RealPath.Of(path);
        if (new FileInfo(_path).LinkTarget is not null)
            throw new RefusedException($"{path} is a loop of symbolic links. Give the path of a regular file.");
        if (Path.GetDirectoryName(file.FullName) == "/dev" || Path.GetDirectoryName(_path) == "/dev")
            throw new RefusedException($"{path} is a device. Give the path of a regular file.");
        if (OutputFile.SpecialKind(file.FullName) is { } kind)
            throw new RefusedException($"{path} is a {kind}. Give the path of a regular file.");
        var folder = Path.GetDirectoryName(_path)!;
        if (!Directory.Exists(folder)) throw new RefusedException($"The folder {folder} does not exist. Create it first.");
        Temporary = OwnerOnly.Open(Path.Combine(folder, $"zab-backup-{Guid.NewGuid():N}.part"), FileMode.CreateNew);
    }

    /// <summary>The temporary file, without buffering.</summary>
    public FileStream Temporary { get; }

    /// <summary>Renames an existing backup of a later zxid, which may be the only copy, and returns its path.</summary>
    public string? KeepIfLater(long zxid)
    {
        if (new FileInfo(_path) is not { Exists: true, Length: > 0 }) return null;
        long? existing;
        using (var file = File.OpenRead(_path)) existing = SnapshotFile.PeekZxid(file);
        if (existing is not { } later || later <= zxid) return null;
        var kept = $"{_path}.{Zxid.Text(later)}";
        // A backup that was kept earlier can be of another history with the same zxid.
        for (var number = 2; Path.Exists(kept); number++) kept = $"{_path}.{Zxid.Text(later)}.{number}";
        try
        {
            DurableFiles.Move(_path, kept);
        }
        catch (SyncFailedException)
        {
            // The command reports that the file was not changed.
            File.Move(kept, _path);
            throw;
        }
        return kept;
    }

    /// <summary>Replaces the target by the synced temporary file, atomically and durably.</summary>
    /// <exception cref="UnsyncedNameException">The target was replaced, but not durably.</exception>
    public void Commit()
    {
        Temporary.Dispose();
        try
        {
            if (!BusyFiles.Try(() => DurableFiles.Move(Temporary.Name, _path))) ReplaceOpenFile();
        }
        catch (SyncFailedException e)
        {
            throw new UnsyncedNameException(
                $"{_path} is complete, but a power failure can bring back the earlier file, or none. {e.Message}");
        }
    }

    /// <summary>Windows can rename an open file, but not replace it. A crash in between leaves both backups.</summary>
    private void ReplaceOpenFile()
    {
        var previous = $"{_path}.{Guid.NewGuid():N}.old";
        File.Move(_path, previous);
        try
        {
            DurableFiles.Move(Temporary.Name, _path);
        }
        catch
        {
            File.Move(previous, _path);
            throw;
        }
        BusyFiles.Try(() => File.Delete(previous));
    }

    public void Dispose()
    {
        Temporary.Dispose();
        File.Delete(Temporary.Name);
    }
}
