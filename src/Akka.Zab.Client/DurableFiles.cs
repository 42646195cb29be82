using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Akka.Zab;

/// <summary>
/// Makes the names of files survive a power failure. A name belongs to the folder, so syncing the file is not enough.
/// </summary>
internal static class DurableFiles
{
    private const int EACCES = 13;

    /// <summary>Renames a file whose content is synced. An existing file is replaced atomically.</summary>
    public static void Move(string from, string to)
    {
        File.Move(from, to, overwrite: true);
        SyncParent(to);
    }

    /// <summary>Renames a folder whose files are synced.</summary>
    public static void MoveFolder(string from, string to)
    {
        SyncFolder(from);
        Directory.Move(from, to);
        SyncParent(to);
    }

    /// <summary>Syncs an open file and its name. A stream that was made from a handle may have no name.</summary>
    public static void Sync(FileStream file)
    {
        file.Flush(flushToDisk: true);
        if (File.Exists(file.Name))
            SyncParent(file.Name);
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
            RandomAccess.FlushToDisk(handle);
        }
        finally
        {
            _ = CloseDirectory(directory);
        }
    }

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
