using System.Runtime.InteropServices;

namespace Akka.Zab.Client;

/// <summary>
/// A monotonic clock that counts the time for which the machine sleeps, because the servers expire sessions meanwhile.
/// .NET's timestamps do so only on Windows. All processes of a machine share it, and the wall clock does not affect it.
/// </summary>
internal sealed class BootClock : TimeProvider
{
    // The first is Linux's. The second is Apple's, where it continues during sleep.
    private const int CLOCK_BOOTTIME = 7, CLOCK_MONOTONIC_RAW = 4;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private readonly int _id;

    private BootClock(int id) => _id = id;

    /// <summary>The clock; .NET's own on Windows, and where the operating system has no such clock.</summary>
    public static TimeProvider Instance { get; } =
        OperatingSystem.IsLinux() || OperatingSystem.IsAndroid() ? Open(CLOCK_BOOTTIME)
        : OperatingSystem.IsMacOS() || OperatingSystem.IsIOS() ? Open(CLOCK_MONOTONIC_RAW)
        : System;

    public override long TimestampFrequency => NanosecondsPerSecond;

    public override long GetTimestamp()
    {
        _ = GetTime(_id, out var time);
        return (time.Seconds * NanosecondsPerSecond) + time.Nanoseconds;
    }

    private static TimeProvider Open(int id)
    {
        try
        {
            return GetTime(id, out _) == 0 ? new BootClock(id) : System;
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return System;
        }
    }

    [DllImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetTime(int id, out Timespec time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Timespec(nint Seconds, nint Nanoseconds);
}
