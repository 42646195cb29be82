namespace Akka.Zab;

/// <summary>The available space and the size of a file system, in bytes.</summary>
internal sealed record DiskSpace(long Free, long Size)
{
    /// <summary>Measures a folder's file system; returns null if that fails. It blocks while a mount hangs.</summary>
    public static DiskSpace? Of(string folder)
    {
        try
        {
            var drive = new DriveInfo(folder);
            // Some network and FUSE file systems report no size at all.
            return drive.TotalSize is > 0 and var size ? new DiskSpace(drive.AvailableFreeSpace, size) : null;
        }
        catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
