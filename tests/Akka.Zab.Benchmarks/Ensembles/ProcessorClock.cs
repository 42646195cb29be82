using System.Runtime.InteropServices;

namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>
/// Reads a process's CPU time in nanoseconds from Linux. .NET reports it in steps of 10 ms, too coarse for an idle server.
/// </summary>
internal static class ProcessorClock
{
    /// <exception cref="InvalidOperationException">The process has ended.</exception>
    public static TimeSpan Read(int process) => FindClock(process, out var clock) == 0 && ReadClock(clock, out var time) == 0
        ? TimeSpan.FromSeconds(time.Seconds) + TimeSpan.FromTicks(time.Nanoseconds / TimeSpan.NanosecondsPerTick)
        : throw new InvalidOperationException($"process {process} has ended");

    [DllImport("libc", EntryPoint = "clock_getcpuclockid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int FindClock(int process, out int clock);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ReadClock(int clock, out Time time);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Time(nint Seconds, nint Nanoseconds);
}
