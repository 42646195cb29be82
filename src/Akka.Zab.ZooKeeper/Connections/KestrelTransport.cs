using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>Configures Kestrel's socket transport, which carries client connections on every operating system.</summary>
internal static class KestrelTransport
{
    /// <summary>Creates the factory that turns accepted sockets into connections.</summary>
    public static SocketConnectionContextFactory CreateFactory() => new(
        new SocketConnectionFactoryOptions
        {
            // The thread that receives a request also decodes it and runs the member's actors, and the thread that flushes a
            // reply sends it. None of this blocks, and a thread switch takes longer than a read. Kestrel uses no I/O queues in
            // this mode, so IOQueueCount keeps its default.
            UnsafePreferInlineScheduling = true,

            // Waiting for data first would save 4 KiB per idle connection, but costs one more system call per request.
            WaitForDataBeforeAllocatingBuffer = false,

            // Bytes that Kestrel reads ahead count against no budget, so the buffer is small. Longer requests still pass,
            // because the limit applies only to bytes that the connection has not examined.
            MaxReadBufferSize = 32 << 10,

            // Beyond this a flush waits for the client, and further replies stay queued without being encoded.
            MaxWriteBufferSize = 64 << 10,
        },
        NullLogger.Instance);

    /// <summary>
    /// Sends the remaining output and closes the connection. Resets it after <paramref name="timeout"/>, because Kestrel would
    /// wait forever for a client that does not read.
    /// </summary>
    public static async Task CloseAsync(ConnectionContext connection, TimeSpan timeout)
    {
        var closing = connection.DisposeAsync().AsTask();
        await closing.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!closing.IsCompleted) connection.Abort();
        await closing.ConfigureAwait(false);
    }
}
