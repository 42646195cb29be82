namespace Akka.Zab;

/// <summary>
/// Changes files that a virus scanner, a backup program or <c>zab</c> may be reading. Windows refuses to replace an
/// open file, and to rename or delete it unless the reader allows that.
/// </summary>
internal static class BusyFiles
{
    private const uint SharingViolation = 0x80070020, LockViolation = 0x80070021;
    private const uint AccessDenied = 0x80070005, FolderNotEmpty = 0x80070091;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20), DefaultTimeout = TimeSpan.FromSeconds(2);

    /// <summary>True if a reader may be the cause. Windows reports some of these cases as denied access.</summary>
    public static bool IsBusy(Exception error) => unchecked((uint)error.HResult) switch
    {
        SharingViolation or LockViolation or FolderNotEmpty => true,
        AccessDenied => OperatingSystem.IsWindows(),
        _ => false,
    };

    /// <summary>Repeats a change while its file is busy. After the timeout, the last error is thrown.</summary>
    public static void Retry(Action change, TimeSpan? timeout = null)
    {
        for (var left = timeout ?? DefaultTimeout; left > TimeSpan.Zero; left -= Pause)
        {
            if (Try(change))
                return;
            Thread.Sleep(Pause);
        }

        change();
    }

    /// <summary>Makes a change that can be postponed or omitted; returns false if its file is busy.</summary>
    public static bool Try(Action change)
    {
        try
        {
            change();
            return true;
        }
        catch (Exception e) when (IsBusy(e))
        {
            return false;
        }
    }
}
