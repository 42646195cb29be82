using System.Buffers;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// The outbound queue of a connection. A caller that finds it idle starts the write; messages added during a write are batched
/// into the next one. No caller blocks.
/// </summary>
/// <param name="stream">The connection.</param>
/// <param name="frames">How messages are framed.</param>
/// <param name="bound">
/// The maximum number of queued bytes without an <see cref="Account"/>. A single message is always accepted.
/// </param>
/// <param name="timeout">How long a write may make no progress.</param>
/// <param name="failed">Called once, with the cause, when nothing more can be sent.</param>
internal sealed class SendQueue(Stream stream, Frames frames, int bound, TimeSpan timeout, Action<Exception> failed)
{
    /// <summary>The size of one write, small enough that a slow peer still shows progress.</summary>
    private const int WriteSize = 256 << 10;

    private readonly Lock _lock = new();
    private readonly Queue<(byte[] Buffer, int Length)> _filled = new();
    private byte[] _buffer = [];
    private int _length;
    private long _queued;
    private bool _sending;
    private bool _closed;
    private long _progress;
    private TaskCompletionSource? _drained;

    /// <summary>
    /// Counts the buffers; null for none. While it is open, the queue is never full, because Akka.Remote would keep the
    /// refused messages in a list that has no limit.
    /// </summary>
    public BufferBudget.Account? Account { get; set; }

    /// <summary>Sends or queues a message.</summary>
    /// <returns>False if the queue is full or the connection is closed.</returns>
    public bool Add(ReadOnlySpan<byte> message)
    {
        var isStuck = false;
        lock (_lock)
        {
            if (_closed) return false;
            if (!_sending)
            {
                _sending = true;
                _progress = Environment.TickCount64;
                Append(message);
            }
            else if (Environment.TickCount64 - Volatile.Read(ref _progress) > timeout.TotalMilliseconds)
            {
                _closed = isStuck = true;
            }
            else
            {
                if (_queued > 0 && _queued + message.Length > bound && Account is not { IsOpen: true }) return false;
                Append(message);
                return true;
            }
        }
        // This completes synchronously unless the kernel's buffer is full.
        if (!isStuck) _ = SendAsync();
        else failed(new TimeoutException($"it has read nothing for {timeout.TotalSeconds:0.#} s"));
        return !isStuck;
    }

    /// <summary>
    /// Stops accepting messages. The task completes when the queued ones have been sent or the connection has failed.
    /// </summary>
    public Task CloseAsync()
    {
        lock (_lock)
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
                for (var at = 0; at < length; at += WriteSize)
                {
                    Volatile.Write(ref _progress, Environment.TickCount64);
                    await stream.WriteAsync(bytes.AsMemory(at, Math.Min(WriteSize, length - at))).ConfigureAwait(false);
                }
                Return(bytes);
            }
        }
        catch (Exception e) when (IsLost(e))
        {
            bool first;
            lock (_lock)
            {
                first = !_closed;
                _closed = true;
                _sending = false;
                _filled.Clear();
                _drained?.TrySetResult();
            }
            if (first) failed(e);
        }
    }

    /// <summary>Dequeues the oldest buffer. If there is none, returns null and marks the queue as idle.</summary>
    private byte[]? Take(out int length)
    {
        lock (_lock)
        {
            if (_filled.Count == 0) FinishBuffer();
            if (_filled.TryDequeue(out var oldest))
            {
                _queued -= length = oldest.Length;
                return oldest.Buffer;
            }
            length = 0;
            _sending = false;
            _drained?.TrySetResult();
            return null;
        }
    }

    private void Append(ReadOnlySpan<byte> message)
    {
        var size = Frames.Header + message.Length;
        if (_length + size > Math.Max(WriteSize, _buffer.Length)) FinishBuffer();
        if (_length + size > _buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(_length + size);
            _buffer.AsSpan(0, _length).CopyTo(larger);
            if (_buffer.Length > 0) Return(_buffer);
            Account?.Add(larger.Length);
            _buffer = larger;
        }
        frames.WriteHeader(_buffer.AsSpan(_length), message.Length);
        message.CopyTo(_buffer.AsSpan(_length + Frames.Header));
        _length += size;
        _queued += size;
    }

    private void FinishBuffer()
    {
        if (_length == 0) return;
        _filled.Enqueue((_buffer, _length));
        (_buffer, _length) = ([], 0);
    }

    private void Return(byte[] buffer)
    {
        Account?.Add(-buffer.Length);
        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <summary>True for the exceptions that mean that a connection has ended.</summary>
    public static bool IsLost(Exception e) => e is IOException or SocketException or ObjectDisposedException
        or OperationCanceledException or AuthenticationException or InvalidOperationException or TimeoutException
        or System.ComponentModel.Win32Exception;
}
