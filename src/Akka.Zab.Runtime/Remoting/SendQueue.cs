using System.Buffers;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// What is to be sent on a connection. Whoever adds a message while nothing is being sent sends it; what is added
/// meanwhile leaves together, next. Nobody waits for the peer.
/// </summary>
/// <param name="stream">Where it leaves.</param>
/// <param name="frames">How messages are framed.</param>
/// <param name="bound">How many bytes may wait; a single message always may.</param>
/// <param name="patience">How long the peer may read nothing.</param>
/// <param name="failed">Is told, once, that nothing more can be sent, and why.</param>
internal sealed class SendQueue(Stream stream, Frames frames, int bound, TimeSpan patience, Action<Exception> failed)
{
    /// <summary>How much is given to the connection at once, so that a slow peer is seen to make progress.</summary>
    private const int Part = 256 << 10;

    private readonly Lock _gate = new();
    private byte[] _waiting = [];
    private int _length;
    private bool _sending;
    private bool _closed;
    private long _progress;
    private TaskCompletionSource? _drained;

    /// <summary>Sends a message, or lets it wait for its turn.</summary>
    /// <returns>False if it was not taken: too much waits already, or the connection is over.</returns>
    public bool Add(ReadOnlySpan<byte> message)
    {
        var isStuck = false;
        lock (_gate)
        {
            if (_closed) return false;
            if (!_sending)
            {
                _sending = true;
                _progress = Environment.TickCount64;
                Append(message);
            }
            else if (Environment.TickCount64 - Volatile.Read(ref _progress) > patience.TotalMilliseconds)
            {
                _closed = isStuck = true;
            }
            else
            {
                if (_length > 0 && _length + (long)message.Length > bound) return false;
                Append(message);
                return true;
            }
        }
        // Ends at once, unless the kernel's buffer is full.
        if (!isStuck) _ = SendAsync();
        else failed(new TimeoutException($"it has read nothing for {patience.TotalSeconds:0.#} s"));
        return !isStuck;
    }

    /// <summary>Takes no more messages. The task ends when those that were taken have left, or cannot.</summary>
    public Task CloseAsync()
    {
        lock (_gate)
        {
            _closed = true;
            if (!_sending) return Task.CompletedTask;
            _drained ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _drained.Task;
        }
    }

    private async Task SendAsync()
    {
        try
        {
            while (Take(out var length) is { } bytes)
            {
                for (var at = 0; at < length; at += Part)
                {
                    Volatile.Write(ref _progress, Environment.TickCount64);
                    await stream.WriteAsync(bytes.AsMemory(at, Math.Min(Part, length - at))).ConfigureAwait(false);
                }
                ArrayPool<byte>.Shared.Return(bytes);
            }
        }
        catch (Exception e) when (IsLost(e))
        {
            bool first;
            lock (_gate)
            {
                first = !_closed;
                _closed = true;
                _sending = false;
                _drained?.TrySetResult();
            }
            if (first) failed(e);
        }
    }

    /// <summary>Takes everything that waits; null, and the sender stops, when there is nothing.</summary>
    private byte[]? Take(out int length)
    {
        lock (_gate)
        {
            length = _length;
            if (length == 0)
            {
                _sending = false;
                _drained?.TrySetResult();
                return null;
            }
            var bytes = _waiting;
            _waiting = [];
            _length = 0;
            return bytes;
        }
    }

    private void Append(ReadOnlySpan<byte> message)
    {
        var end = _length + Frames.Header + message.Length;
        if (end > _waiting.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(end, _length * 2));
            _waiting.AsSpan(0, _length).CopyTo(larger);
            if (_waiting.Length > 0) ArrayPool<byte>.Shared.Return(_waiting);
            _waiting = larger;
        }
        frames.WriteHeader(_waiting.AsSpan(_length), message.Length);
        message.CopyTo(_waiting.AsSpan(_length + Frames.Header));
        _length = end;
    }

    /// <summary>Whether this is one of the ways in which a connection ends.</summary>
    public static bool IsLost(Exception e) => e is IOException or SocketException or ObjectDisposedException
        or OperationCanceledException or AuthenticationException or InvalidOperationException or TimeoutException
        or System.ComponentModel.Win32Exception;
}
