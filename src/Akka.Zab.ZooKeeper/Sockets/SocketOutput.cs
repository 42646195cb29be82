using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;

namespace Akka.Zab.ZooKeeper.Sockets;

/// <summary>
/// What is sent to a client. Who flushes it sends it, as far as the system takes it; the rest is sent when there is room.
/// A flush waits only if much is left.
/// </summary>
internal sealed class SocketOutput : PipeWriter
{
    private const int Piece = 4096;
    private const int LargestPiece = 64 << 10;
    private const int Much = 64 << 10;

    private readonly SafeSocketHandle _socket;
    private readonly Lock _lock = new();
    private readonly Waiter<FlushResult> _flush;
    private TaskCompletionSource? _allSent;

    // What is to be sent lies between the first two, and what is written and not yet flushed between the last two.
    private byte[] _buffer = [];
    private int _sent;
    private int _flushed;
    private int _written;

    private int _piece = Piece; // what the last buffer had to hold: the next need not grow to that step by step
    private bool _isWriting; // somebody has a part of the buffer
    private bool _isCancelled;
    private bool _ended;

    /// <param name="socket">The connection's.</param>
    public SocketOutput(SafeSocketHandle socket)
    {
        _socket = socket;
        _flush = new Waiter<FlushResult>(_lock);
    }

    /// <summary>How many bytes the system has taken.</summary>
    public long Taken { get; private set; }

    /// <summary>The system tells that it takes more.</summary>
    public void OnRoom()
    {
        FlushResult result;
        lock (_lock)
        {
            if (_sent == _flushed) return;
            Send();
            if (!_flush.IsThere || _flushed - _sent > Much / 2) return;
            result = Done();
        }
        _flush.GoOn(result);
    }

    /// <summary>Sends nothing more.</summary>
    public void End()
    {
        FlushResult result;
        lock (_lock)
        {
            _ended = true;
            Send();
            if (!_flush.IsThere) return;
            result = Done();
        }
        _flush.GoOn(result);
    }

    /// <summary>Ends when the system has taken all that was flushed, or the connection is gone.</summary>
    public Task WhenSentAsync()
    {
        lock (_lock)
        {
            if (_sent == _flushed) return Task.CompletedTask;
            _allSent ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _allSent.Task;
        }
    }

    /// <inheritdoc/>
    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        MakeRoom(sizeHint);
        return _buffer.AsMemory(_written);
    }

    /// <inheritdoc/>
    public override Span<byte> GetSpan(int sizeHint = 0)
    {
        MakeRoom(sizeHint);
        return _buffer.AsSpan(_written);
    }

    /// <inheritdoc/>
    public override void Advance(int bytes)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytes, _buffer.Length - _written);
        _written += bytes;
    }

    /// <inheritdoc/>
    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        if (cancellationToken.IsCancellationRequested) return ValueTask.FromCanceled<FlushResult>(cancellationToken);
        lock (_lock)
        {
            _isWriting = false;
            _flushed = _written;
            Send();
            if (_isCancelled || _flushed - _sent <= Much) return new ValueTask<FlushResult>(Done());
            _flush.Begin();
        }
        // Who gives up waits no longer; what was flushed is sent all the same.
        return _flush.WaitAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override void CancelPendingFlush()
    {
        FlushResult result;
        lock (_lock)
        {
            _isCancelled = true;
            if (!_flush.IsThere) return;
            result = Done();
        }
        _flush.GoOn(result);
    }

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null)
    {
        // What was flushed is sent before the connection closes.
    }

    private FlushResult Done()
    {
        var result = new FlushResult(_isCancelled, _ended);
        _isCancelled = false;
        _flush.End();
        return result;
    }

    /// <summary>Sends as much as the system takes.</summary>
    private void Send()
    {
        while (!_ended && _sent < _flushed)
        {
            var sent = SystemCalls.Send(_socket, _buffer.AsSpan(_sent, _flushed - _sent), out var error);
            if (sent >= 0)
            {
                _sent += sent;
                Taken += sent;
            }
            else if (error == SystemCalls.WouldWait) return;
            else if (error != SystemCalls.Interrupted) _ended = true;
        }
        _sent = _flushed;
        _allSent?.TrySetResult();
        if (_isWriting || _buffer.Length == 0) return;
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
        _piece = Math.Min(_written + Piece, LargestPiece);
        _sent = _flushed = _written = 0;
    }

    private void MakeRoom(int size)
    {
        lock (_lock)
        {
            _isWriting = true;
            size = Math.Max(size, 1);
            if (_buffer.Length - _written >= size) return;
            var length = _written - _sent;
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(_piece, length + Math.Max(length, size)));
            _buffer.AsSpan(_sent, length).CopyTo(larger);
            if (_buffer.Length > 0) ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = larger;
            _flushed -= _sent;
            _written = length;
            _sent = 0;
        }
    }
}
