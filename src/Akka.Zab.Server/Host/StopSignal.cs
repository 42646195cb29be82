using System.Diagnostics;
using System.Runtime.InteropServices;
using Akka.Zab.Journal;
using Akka.Zab.Server.Host.Logs;

namespace Akka.Zab.Server.Host;

/// <summary>
/// Cancels a token when the process is asked to stop: by Ctrl-C, SIGTERM, SIGQUIT, or optionally the end of standard input. Forces
/// the process to exit after <see cref="ExitTimeout"/>.
/// </summary>
internal sealed class StopSignal : IDisposable
{
    /// <summary>Longer than a graceful shutdown, and shorter than the 10 s after which Docker kills a container.</summary>
    public static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(8);

    /// <summary>How long a stopping process waits for its output, which may be a blocked pipe.</summary>
    public static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly PosixSignalRegistration[] _signals;
    private readonly Timer _end;

    public StopSignal()
    {
        _end = new Timer(_ => End());
        _signals = [Register(PosixSignal.SIGINT), Register(PosixSignal.SIGTERM), Register(PosixSignal.SIGQUIT)];
    }

    /// <summary>The longest time from the request to the exit.</summary>
    public TimeSpan ExitTimeout { get; init; } = ShutdownTimeout;

    /// <summary>The server's SQLite journal, whose tail a complete stop moves; null for none.</summary>
    public string? Journal { get; set; }

    public CancellationToken Token => _stop.Token;

    /// <summary>Why the process is stopping, as part of a sentence; empty before that.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>
    /// Stops when standard input ends. The parent holds the other end of the pipe, so this also detects a parent that was killed.
    /// </summary>
    public void WatchStandardInput()
    {
        var thread = new Thread(() =>
        {
            using var input = Console.OpenStandardInput();
            Span<byte> ignored = stackalloc byte[64];
            while (input.Read(ignored) > 0)
            {
            }
            Request("standard input has ended");
        })
        { IsBackground = true, Name = "standard input" };
        thread.Start();
    }

    /// <summary>
    /// Kills the process if it outlives an unhandled exception. The runtime exits only after it has written to standard
    /// error, and while that blocks, the server would keep serving.
    /// </summary>
    public static void EnsureExitAfterCrash() => AppDomain.CurrentDomain.UnhandledException += static (_, _) =>
    {
        var crashed = Thread.CurrentThread;
        new Thread(() =>
        {
            crashed.Join(3 * OutputTimeout);
            Process.GetCurrentProcess().Kill();
        }).Start();
    };

    /// <summary>Says that the stop is incomplete, and what it leaves.</summary>
    public string TimeoutWarning()
    {
        const string Warning = "The shutdown timed out; exiting without completing it.";
        try
        {
            return Journal is not null && TailFile.List(Journal).Count > 0
                ? $"{Warning} {JournalTail.LeftBehind(Journal, "there was no time to move it")}"
                : Warning;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Warning;
        }
    }

    public void Dispose()
    {
        _end.Dispose();
        foreach (var signal in _signals) signal.Dispose();
    }

    private PosixSignalRegistration Register(PosixSignal signal) => PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        Request($"received {signal}");
    });

    /// <summary>Asks the process to stop. The first reason is kept.</summary>
    public void Request(string reason)
    {
        if (Reason.Length == 0) Reason = reason;
        _end.Change(ExitTimeout - OutputTimeout, Timeout.InfiniteTimeSpan);
        _stop.Cancel();
    }

    private void End()
    {
        ServerLog.WriteLast(log => log.Warn(TimeoutWarning()));
        Environment.Exit(ExitCode.Ok);
    }
}
