using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Akka.Zab;

/// <summary>
/// A sync has failed. The data since the last successful one counts as lost: the operating system still serves it from
/// its cache, and reports success for the next sync without writing it.
/// </summary>
internal sealed class SyncFailedException(string path, string cause)
    : IOException($"{path} could not be written to its disk: {cause.TrimEnd('.')}.");

/// <summary>
/// Makes files survive a power failure, or throws <see cref="SyncFailedException"/>. A name belongs to the folder, so
/// syncing the file is not enough.
/// </summary>
/// <remarks>.NET cannot sync a folder, has no <c>fdatasync</c>, and reports a failed sync like any I/O error.</remarks>
internal static class DurableFiles
{
    private const int EINTR = 4, EBADF = 9, EACCES = 13, EINVAL = 22, ENOTTY = 25, F_FULLFSYNC = 51;

    // A DllImport would bypass a preloaded library's fsync.
    private static readonly Lazy<FsyncFunction> Fsync = Export("fsync"), Fdatasync = Export("fdatasync");

    [UnmanagedFunctionPointer(CallingConvention.Cdecl, SetLastError = true)]
    private delegate int FsyncFunction(SafeFileHandle file);

    private static int ENOTSUP => OperatingSystem.IsLinux() ? 95 : 45;

    /// <summary>Copies a file to a new name.</summary>
    public static void Copy(string from, string to)
    {
        File.Copy(from, to);
        using var copy = File.Open(to, FileMode.Open, FileAccess.Write);
        Sync(copy);
    }

    /// <summary>Renames a file whose content is synced. An existing file is replaced atomically.</summary>
    public static void Move(string from, string to)
    {
        BusyFiles.Retry(() => File.Move(from, to, overwrite: true));
        SyncParent(to);
    }

    /// <summary>Renames a folder whose files are synced.</summary>
    public static void MoveFolder(string from, string to)
    {
        SyncFolder(from);
        BusyFiles.Retry(() => Directory.Move(from, to));
        SyncParent(to);
    }

    /// <summary>Syncs an open file and its name. A stream that was made from a handle may have no name.</summary>
    public static void Sync(FileStream file)
    {
        SyncContent(file);
        if (File.Exists(file.Name))
            SyncParent(file.Name);
    }

    /// <summary>Syncs an open file, without its name.</summary>
    public static void SyncContent(FileStream file)
    {
        file.Flush();
        SyncContent(file.SafeFileHandle, file.Name);
    }

    /// <inheritdoc cref="SyncContent(FileStream)"/>
    public static void SyncContent(SafeFileHandle handle, string path, bool isFolder = false)
    {
        if (OperatingSystem.IsWindows())
        {
            if (!FlushFileBuffers(handle))
                throw new SyncFailedException(path, Marshal.GetLastPInvokeErrorMessage());
            return;
        }

        // On macOS, fsync leaves the data in the drive's cache. Network file systems there have nothing stronger.
        var error = OperatingSystem.IsMacOS() ? ErrorOf(() => Control(handle, F_FULLFSYNC)) : EINVAL;
        if (IsUnsupported(error, isFolder))
            error = ErrorOf(() => Fsync.Value(handle));
        if (error != 0 && !IsUnsupported(error, isFolder))
            throw new SyncFailedException(path, Marshal.GetPInvokeErrorMessage(error));
    }

    /// <summary>Syncs a file's data and length on Linux. Its times would cost a commit of the file system.</summary>
    public static void SyncData(SafeFileHandle handle, string path)
    {
        if (ErrorOf(() => Fdatasync.Value(handle)) is not 0 and var error)
            throw new SyncFailedException(path, Marshal.GetPInvokeErrorMessage(error));
    }

    /// <summary>Makes the creation or deletion of a file or folder durable.</summary>
    public static void SyncParent(string path) =>
        SyncFolder(Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)))!);

    /// <summary>Syncs a folder's entries. Does nothing on Windows, or if the file system does not support it.</summary>
    /// <exception cref="IOException">The folder is missing, or the disk has failed.</exception>
    public static void SyncFolder(string folder)
    {
        if (OperatingSystem.IsWindows())
            return;
        // .NET refuses to open a folder.
        var directory = OpenDirectory(Encoding.UTF8.GetBytes(folder + '\0'));
        if (directory == 0)
        {
            // A folder that may be written but not listed cannot be synced, and is still a valid destination.
            if (Marshal.GetLastPInvokeError() == EACCES)
                return;
            throw new IOException($"The folder {folder} cannot be synced: {Marshal.GetLastPInvokeErrorMessage()}.");
        }

        try
        {
            using var handle = new SafeFileHandle(DescriptorOf(directory), ownsHandle: false);
            SyncContent(handle, folder, isFolder: true);
        }
        finally
        {
            _ = CloseDirectory(directory);
        }
    }

    private static Lazy<FsyncFunction> Export(string name) => new(() =>
        Marshal.GetDelegateForFunctionPointer<FsyncFunction>(
            NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), name)));

    // Some file systems refuse to sync a read-only descriptor, which is the only kind that a folder can have.
    private static bool IsUnsupported(int error, bool isFolder) =>
        error is EINVAL or ENOTTY || error == ENOTSUP || (isFolder && error == EBADF);

    private static int ErrorOf(Func<int> call)
    {
        while (call() == -1)
        {
            if (Marshal.GetLastPInvokeError() is var error and not EINTR)
                return error;
        }

        return 0;
    }

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(SafeFileHandle file, int command);

    [DllImport("kernel32", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern bool FlushFileBuffers(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "opendir", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint OpenDirectory(byte[] path);

    [DllImport("libc", EntryPoint = "dirfd")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int DescriptorOf(nint directory);

    [DllImport("libc", EntryPoint = "closedir")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int CloseDirectory(nint directory);
}
