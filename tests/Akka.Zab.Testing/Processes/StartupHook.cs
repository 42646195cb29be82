using System.Runtime.InteropServices;

/// <summary>
/// Makes SIGHUP cause an unhandled exception, in a process whose <c>DOTNET_STARTUP_HOOKS</c> names this assembly. The
/// runtime requires this class name, without a namespace.
/// </summary>
internal static class StartupHook
{
    public static void Initialize() => GCHandle.Alloc(PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
    {
        signal.Cancel = true;
        ThreadPool.QueueUserWorkItem(_ => throw new InvalidOperationException("An injected fault."));
    }));
}
