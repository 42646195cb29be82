using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Akka.Zab.Testing;

/// <summary>A connection that carries ZooKeeper's length-prefixed frames. It never reads past the end of a frame.</summary>
public sealed class FrameStream(Stream stream) : IDisposable
{
    /// <summary>Longer than any server needs, so that only one that never answers times out.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Connects to a port on loopback, for the blocking methods.</summary>
    /// <param name="port">The port.</param>
    /// <param name="tls">Null for plain TCP.</param>
    public static FrameStream Dial(int port, SslClientAuthenticationOptions? tls = null)
    {
        var timeoutMs = (int)DefaultTimeout.TotalMilliseconds;
        var client = new TcpClient(AddressFamily.InterNetwork) { NoDelay = true, ReceiveTimeout = timeoutMs, SendTimeout = timeoutMs };
        client.Connect(IPAddress.Loopback, port);
        if (tls is null) return new FrameStream(client.GetStream());
        var encrypted = new SslStream(client.GetStream());
        encrypted.AuthenticateAsClient(tls);
        return new FrameStream(encrypted);
    }

    /// <summary>Sends one frame, adding its length.</summary>
    public void Send(byte[] frame) => SendFramed(new Frame().Buffer(frame).Bytes);

    /// <summary>Sends frames that have their lengths already.</summary>
    public void SendFramed(byte[] frames)
    {
        try
        {
            stream.Write(frames);
        }
        catch (IOException)
        {
            // The server has closed the connection, which the next read reports.
        }
    }

    /// <summary>Blocks for the next frame. Returns null if the server has closed or reset the connection.</summary>
    /// <exception cref="TimeoutException">The socket's receive timeout has elapsed.</exception>
    public byte[]? Receive()
    {
        try
        {
            Span<byte> length = stackalloc byte[sizeof(int)];
            stream.ReadExactly(length);
            var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            stream.ReadExactly(frame);
            return frame;
        }
        catch (IOException e)
        {
            if (e.InnerException is SocketException { SocketErrorCode: SocketError.TimedOut or SocketError.WouldBlock })
                throw new TimeoutException("The server sent no frame in time.", e);
            return null;
        }
    }

    /// <summary>Waits for the next frame. Returns null if the server has closed the connection between two frames.</summary>
    /// <exception cref="IOException">The connection was reset, or ended inside a frame.</exception>
    /// <exception cref="OperationCanceledException">The timeout has elapsed, or the token was cancelled.</exception>
    public async Task<byte[]?> ReceiveAsync(TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        var length = new byte[sizeof(int)];
        if (await stream.ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false, limit.Token) < length.Length) return null;
        var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(frame, limit.Token);
        return frame;
    }

    public void Dispose() => stream.Dispose();
}
