using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;

namespace Akka.Zab.ZooKeeper.Sockets;

/// <summary>
/// What a client sends. It is received when somebody reads, and who reads goes on at once on the thread that learns of it.
/// What was received and not yet consumed is kept in one piece; nothing is kept while there is nothing.
/// </summary>
internal sealed class SocketInput : PipeReader
{
    private const int Piece = 4096;
    private const int LargestPiece = 64 << 10;

    private readonly SafeSocketHandle _socket;
    private readonly Action _onEnd;
    private readonly Lock _lock = new();
    private readonly Waiter<ReadResult> _reader;
    private ReadOnlySequence<byte> _given;
    private byte[] _buffer = [];
    private int _piece = Piece; // larger for a client that sends much at a time
    private int _start;
    private int _end;
    private int _examined;
    private bool _mayReceive; // the system has told of something since it last had nothing more
    private bool _ending; // the system has told of the end
    private bool _ended;
    private bool _isCancelled;

    /// <param name="socket">The connection's.</param>
    /// <param name="onEnd">Called when the client sends no more.</param>
    public SocketInput(SafeSocketHandle socket, Action onEnd)
    {
        (_socket, _onEnd) = (socket, onEnd);
        _reader = new Waiter<ReadResult>(_lock);
    }

    /// <summary>The system tells that something has come.</summary>
    /// <param name="isLast">Nothing comes after it.</param>
    public void OnReceived(bool isLast)
    {
        ReadResult result;
        lock (_lock)
        {
            _mayReceive = true;
            _ending |= isLast;
            if (!_reader.IsThere || !TryReceive())
            {
                if (_reader.IsThere || !isLast) return;
                // Nobody reads at the moment, and all the same somebody may wait for the end.
                _onEnd();
                return;
            }
            _reader.End();
            result = Result();
        }
        _reader.GoOn(result);
    }

    /// <inheritdoc/>
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (cancellationToken.IsCancellationRequested) return ValueTask.FromCanceled<ReadResult>(cancellationToken);
        lock (_lock)
        {
            if (_isCancelled || _examined < _end || TryReceive()) return new ValueTask<ReadResult>(Result());
            _reader.Begin();
        }
        return _reader.WaitAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        lock (_lock)
        {
            var isThere = _isCancelled || _examined < _end || TryReceive();
            result = isThere ? Result() : default;
            return isThere;
        }
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        lock (_lock)
        {
            _examined = _end - (int)_given.Slice(examined).Length;
            _start = _end - (int)_given.Slice(consumed).Length;
            _given = default;
            if (_start == _end) Release();
            // A connection that waits for its turn must not keep the buffer of the large request before.
            else if (_start > 0 && _buffer.Length > LargestPiece && _end - _start <= LargestPiece)
                MoveTo(ArrayPool<byte>.Shared.Rent(Math.Max(Piece, _end - _start)));
        }
    }

    /// <inheritdoc/>
    public override void CancelPendingRead()
    {
        ReadResult result;
        lock (_lock)
        {
            _isCancelled = true;
            if (!_reader.IsThere) return;
            _reader.End();
            result = Result();
        }
        _reader.GoOn(result);
    }

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null)
    {
        lock (_lock)
        {
            _ended = true;
            _start = _end;
            Release();
        }
    }

    private ReadResult Result()
    {
        var isCancelled = _isCancelled;
        _isCancelled = false;
        _given = _start == _end ? ReadOnlySequence<byte>.Empty : new ReadOnlySequence<byte>(_buffer, _start, _end - _start);
        return new ReadResult(_given, isCancelled, _ended);
    }

    /// <summary>Receives what is there. False if there is nothing yet.</summary>
    private bool TryReceive()
    {
        while (!_ended)
        {
            if (!_mayReceive) return false;
            MakeRoom();
            var room = Math.Min(_buffer.Length - _end, LargestPiece);
            var received = SystemCalls.Receive(_socket, _buffer.AsSpan(_end, room), out var error);
            if (received > 0)
            {
                _end += received;
                _piece = Math.Clamp(Math.Max(2 * received, _piece / 2), Piece, LargestPiece);
                // Less than there was room for is all there was; what comes later is told of again, but not the end.
                _mayReceive = received == room || _ending;
                return true;
            }
            if (error == SystemCalls.Interrupted) continue;
            if (_start == _end) Release();
            if (error == SystemCalls.WouldWait)
            {
                _mayReceive = false;
                return false;
            }
            _ended = true;
            _onEnd();
        }
        return true;
    }

    private void MakeRoom()
    {
        if (_end < _buffer.Length) return;
        var length = _end - _start;
        MoveTo(length > _buffer.Length / 2 || _buffer.Length < _piece
            ? ArrayPool<byte>.Shared.Rent(Math.Max(_piece, 2 * _buffer.Length))
            : _buffer);
    }

    private void MoveTo(byte[] buffer)
    {
        var length = _end - _start;
        _buffer.AsSpan(_start, length).CopyTo(buffer);
        if (buffer != _buffer && _buffer.Length > 0) ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = buffer;
        _examined -= _start;
        _start = 0;
        _end = length;
    }

    private void Release()
    {
        if (_buffer.Length > 0) ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
        _start = _end = _examined = 0;
    }
}
