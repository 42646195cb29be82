using System.Runtime.InteropServices;

namespace Akka.Zab.Server.Host;

/// <summary>
/// Becomes cancelled when the process is asked to stop: Ctrl-C, SIGTERM, or the end of standard input if that is
/// watched. A process that is still there <see cref="ShutdownTimeout"/> later ends all the same, whatever it waits for.
/// </summary>
internal sealed class StopSignal : IDisposable
{
    /// <summary>Longer than an orderly end takes, and less than the 10 s after which containers are killed.</summary>
    public static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(8);

    /// <summary>How long a process that stops waits for its output: that may be a pipe that nobody reads.</summary>
    public static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(1);

    readonly CancellationTokenSource _stop = new();
    readonly PosixSignalRegistration[] _signals;
    readonly Timer _end = new(_ => End());

    public StopSignal()
        => _signals = [Register(PosixSignal.SIGINT), Register(PosixSignal.SIGTERM), Register(PosixSignal.SIGQUIT)];

    public CancellationToken Token => _stop.Token;

    /// <summary>What has asked the process to stop, as a part of a sentence; empty until then.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>
    /// Stops when standard input ends. The parent holds the other end of that pipe, so it ends with the parent, however
    /// the parent dies.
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

    public void Dispose()
    {
        _end.Dispose();
        foreach (var signal in _signals) signal.Dispose();
    }

    PosixSignalRegistration Register(PosixSignal signal) => PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        Request($"received {signal}");
    });

    void Request(string reason)
    {
        if (Reason.Length == 0) Reason = reason;
        _end.Change(ShutdownTimeout - OutputTimeout, Timeout.InfiniteTimeSpan);
        _stop.Cancel();
    }

    static void End()
    {
        var lastWords = new Thread(() => Console.WriteLine("The shutdown took too long: stopped without waiting for the rest."));
        lastWords.Start();
        lastWords.Join(OutputTimeout);
        Environment.Exit(ExitCode.Ok);
    }
}
