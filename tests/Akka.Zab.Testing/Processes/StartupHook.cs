using System.Runtime.InteropServices;
using System.Runtime.Versioning;

/// <summary>
/// Injects faults into a process whose <c>DOTNET_STARTUP_HOOKS</c> names this assembly. SIGHUP causes an unhandled
/// exception, and the thread that loads the assembly in <c>HELD_ASSEMBLY</c> waits for SIGCONT. The runtime requires
/// this class name, without a namespace.
/// </summary>
internal static class StartupHook
{
    public static void Initialize()
    {
        GCHandle.Alloc(PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            ThreadPool.QueueUserWorkItem(_ => throw new InvalidOperationException("An injected fault."));
        }));
        if (!OperatingSystem.IsWindows() && Environment.GetEnvironmentVariable("HELD_ASSEMBLY") is { } name) Hold(name);
    }

    [UnsupportedOSPlatform("windows")]
    private static void Hold(string assembly)
    {
        var continued = new TaskCompletionSource();
        GCHandle.Alloc(PosixSignalRegistration.Create(PosixSignal.SIGCONT, _ => continued.TrySetResult()));
        AppDomain.CurrentDomain.AssemblyLoad += (_, load) =>
        {
            if (load.LoadedAssembly.GetName().Name == assembly) continued.Task.Wait();
        };
    }
}
