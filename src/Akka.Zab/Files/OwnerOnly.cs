namespace Akka.Zab;

/// <summary>
/// Creates files and folders that only their owner can use, because stored data includes ACL-protected values and session
/// passwords. On Windows, <see cref="WindowsAcl"/> takes the place of the modes.
/// </summary>
internal static class OwnerOnly
{
    /// <summary>Marks a file that is still being written.</summary>
    public const string PartialExtension = ".partial";

    private const UnixFileMode ReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly int EWOULDBLOCK = OperatingSystem.IsLinux() ? 11 : 35;

    private static readonly TimeSpan BriefRead = TimeSpan.FromMilliseconds(60);

    /// <summary>Durably creates a folder with mode 0700; an existing one keeps its mode.</summary>
    public static void CreateFolder(string path)
    {
        List<string> missing = [];
        var folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        for (; folder is not null && !Directory.Exists(folder); folder = Path.GetDirectoryName(folder))
            missing.Add(folder);
        if (OperatingSystem.IsWindows())
            WindowsAcl.CreateFolder(path);
        else
            Directory.CreateDirectory(path, ReadWrite | UnixFileMode.UserExecute);
        missing.ForEach(DurableFiles.SyncParent);
    }

    /// <summary>Opens a file without buffering; a new one gets mode 0600.</summary>
    public static FileStream Open(string path, FileMode mode, FileShare share = FileShare.ReadWrite | FileShare.Delete)
    {
        var access = mode == FileMode.Append ? FileAccess.Write : FileAccess.ReadWrite;
        var options = new FileStreamOptions { Mode = mode, Access = access, Share = share, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = ReadWrite;
        else if (WindowsAcl.TryCreateFile(path) && mode != FileMode.Append)
            options.Mode = FileMode.Open;
        return new FileStream(path, options);
    }

    /// <summary>Opens a lock file, and excludes other holders until it is closed.</summary>
    /// <remarks>On Windows, <see cref="FileShare.None"/> would conflict with programs that copy the folder.</remarks>
    public static FileStream Lock(string path) =>
        Open(path, FileMode.OpenOrCreate, OperatingSystem.IsWindows() ? FileShare.Read : FileShare.None);

    /// <summary>True if <see cref="Lock"/> failed because of another holder, and not of the volume.</summary>
    public static bool IsLockHeld(IOException error) =>
        OperatingSystem.IsWindows() ? BusyFiles.IsBusy(error) : error.HResult == EWOULDBLOCK;

    /// <summary>Replaces a small file atomically. A failure leaves the old content or the new one.</summary>
    /// <param name="path">The file.</param>
    /// <param name="content">Its new content.</param>
    /// <param name="syncs">False if a power failure may damage the file.</param>
    /// <param name="timeout">How long to wait for readers; null for the default.</param>
    public static void Replace(string path, ReadOnlySpan<byte> content, bool syncs = true, TimeSpan? timeout = null)
    {
        var partial = path + PartialExtension;
        try
        {
            using (var file = Open(partial, FileMode.Create))
            {
                file.Write(content);
                if (syncs)
                    DurableFiles.SyncContent(file);
            }

            BusyFiles.Retry(() => File.Move(partial, path, overwrite: true), timeout);
        }
        catch when (File.Exists(partial))
        {
            File.Delete(partial);
            throw;
        }

        if (syncs)
            DurableFiles.SyncParent(path);
    }

    /// <summary>Like <see cref="Replace"/>, but returns false if a reader keeps the file busy.</summary>
    public static bool TryReplace(string path, ReadOnlySpan<byte> content, bool syncs)
    {
        var bytes = content.ToArray();
        return BusyFiles.Try(() => Replace(path, bytes, syncs, BriefRead));
    }

    /// <summary>Creates an empty file with mode 0600, unless the file exists.</summary>
    public static void CreateFile(string path)
    {
        // Closing a second descriptor would release the locks that SQLite holds on the file in this process.
        if (!File.Exists(path))
            Open(path, FileMode.OpenOrCreate).Dispose();
    }

    /// <summary>True if users outside the folder's owner and group can list it or open files in it.</summary>
    public static bool IsOpenToOthers(string folder) => OperatingSystem.IsWindows()
        ? WindowsAcl.IsOpenToOthers(folder)
        : (File.GetUnixFileMode(folder) & (UnixFileMode.OtherRead | UnixFileMode.OtherExecute)) != 0;

    /// <summary>Returns the command that closes a folder to other users.</summary>
    public static string RestrictCommand(string folder) =>
        OperatingSystem.IsWindows() ? WindowsAcl.RestrictCommand(folder) : $"chmod 700 {folder}";
}
