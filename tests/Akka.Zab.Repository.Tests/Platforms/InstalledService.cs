using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Akka.Zab.Repo.Tests.Platforms;

/// <summary>A <c>zab</c> command as a Windows service. It calls Win32, because Wine's sc.exe cannot query.</summary>
internal sealed class InstalledService : IAsyncDisposable
{
    private const string Advapi = "advapi32.dll";
    private const int GENERIC_ALL = 0x10000000, SERVICE_WIN32_OWN_PROCESS = 0x10, SERVICE_DEMAND_START = 3;
    private const int SERVICE_CONTROL_STOP = 1, SERVICE_STOPPED = 1, SERVICE_RUNNING = 4, ERROR_PROCESS_ABORTED = 1067;

    private readonly nint _manager, _service;
    private readonly Process? _process;

    /// <summary>Installs the service, and starts it.</summary>
    public InstalledService(params string[] arguments)
    {
        string[] words = [Command.DotNetHost, ZabProcess.Program, .. arguments];
        var (name, line) = ($"zab-{Guid.NewGuid():n}", string.Join(' ', words.Select(static word => $"\"{word}\"")));
        _manager = OpenSCManagerW(0, 0, GENERIC_ALL);
        _service = CreateServiceW(
            _manager, name, name, GENERIC_ALL, SERVICE_WIN32_OWN_PROCESS, SERVICE_DEMAND_START, 0, line, 0, 0, 0, 0, 0);
        Check(_service != 0);
        // The result depends on how soon a failing process ends, so tests look at the status instead.
        _ = StartServiceW(_service, 0, 0);
        _process = Open(Query().ProcessId);
    }

    public Task WhenRunningAsync() =>
        Poll.ForAsync(() => Task.FromResult(Query()), static status => status.State == SERVICE_RUNNING, Hang.Limit);

    /// <summary>Waits for the end of the process. Returns the code of its stop; null if it reported none.</summary>
    public async Task<int?> WhenStoppedAsync()
    {
        await WhenExitedAsync();
        // Wine keeps the last reported state of a process that has ended, and Windows reports it as aborted.
        return Query() is { State: SERVICE_STOPPED, ExitCode: not ERROR_PROCESS_ABORTED and var code } ? code : null;
    }

    /// <summary>Stops the service, waits for the end of its process, and returns its Win32 error code.</summary>
    public Task<int?> StopAsync()
    {
        Check(ControlService(_service, SERVICE_CONTROL_STOP, out _));
        return WhenStoppedAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _process?.Kill();
        await WhenExitedAsync();
        _process?.Dispose();
        Check(DeleteService(_service) && CloseServiceHandle(_service) && CloseServiceHandle(_manager));
    }

    /// <summary>Returns null if the process has ended.</summary>
    private static Process? Open(int id)
    {
        try
        {
            var process = id == 0 ? null : Process.GetProcessById(id);
            // An open handle keeps the id from being reused.
            _ = process?.SafeHandle;
            return process;
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    private static void Check(bool succeeded)
    {
        if (!succeeded) throw new Win32Exception();
    }

    [DllImport(Advapi, SetLastError = true)]
    private static extern nint OpenSCManagerW(nint machine, nint database, int access);

    [DllImport(Advapi, SetLastError = true, CharSet = CharSet.Unicode)]
    private static extern nint CreateServiceW(
        nint manager, string name, string displayName, int access, int type, int start, int errorControl, string line,
        nint group, nint tag, nint dependencies, nint account, nint password);

    [DllImport(Advapi, SetLastError = true)]
    private static extern bool StartServiceW(nint service, int count, nint arguments);

    [DllImport(Advapi, SetLastError = true)]
    private static extern bool ControlService(nint service, int control, out Status status);

    [DllImport(Advapi, SetLastError = true)]
    private static extern bool QueryServiceStatusEx(nint service, int level, out Status status, int size, out int used);

    [DllImport(Advapi, SetLastError = true)]
    private static extern bool DeleteService(nint service);

    [DllImport(Advapi, SetLastError = true)]
    private static extern bool CloseServiceHandle(nint handle);

    private Task WhenExitedAsync() => _process?.WaitForExitAsync().WaitAsync(Hang.Limit) ?? Task.CompletedTask;

    private Status Query()
    {
        Check(QueryServiceStatusEx(_service, 0, out var status, Marshal.SizeOf<Status>(), out _));
        return status;
    }

    /// <summary>SERVICE_STATUS_PROCESS.</summary>
    private readonly record struct Status(
        int Type, int State, int Controls, int ExitCode, int OwnExitCode, int CheckPoint, int WaitHint, int ProcessId,
        int Flags);
}
