using System.Runtime.InteropServices;
using Akka.Zab.Server.Host;

namespace Akka.Zab.Server.Cli.Znodes;

/// <summary>Detects that standard output was closed. .NET ignores SIGPIPE and hides EPIPE, so a write does not show it.</summary>
internal static class OutputReader
{
    /// <summary>A token that is cancelled when the reader closes the pipe, even while nothing is written. Never on Windows.</summary>
    public static CancellationToken WatchForClose()
    {
        if (OperatingSystem.IsWindows()) return CancellationToken.None;
        var closed = new CancellationTokenSource();
        new Thread(() =>
        {
            // macOS reports a hang-up only if some event is asked for; this one never occurs.
            var output = new Libc.PollFd(1, Libc.POLLRDBAND);
            while (Libc.poll(ref output, 1, Timeout.Infinite) < 0 && Marshal.GetLastPInvokeError() == Libc.EINTR)
            {
            }
            if ((output.ReturnedEvents & (Libc.POLLERR | Libc.POLLHUP)) != 0) closed.Cancel();
        })
        { IsBackground = true, Name = "standard output" }.Start();
        return closed.Token;
    }
}
