using System.Buffers.Binary;

namespace Akka.Zab.Client.Transport;

/// <summary>Reads length-prefixed frames from a blocking stream. Of a frame that is too long it keeps only the header.</summary>
/// <param name="maxFrame">The longest frame to keep, in bytes.</param>
internal sealed class FrameBuffer(int maxFrame)
{
    private const int UsualSize = 32 << 10;
    private const int LargestKept = 4 << 20;
    private const int ReplyHeader = 16;

    private byte[] _buffer = new byte[UsualSize];
    private int _start;
    private int _end;
    private int _needed;
    private int _toSkip;

    /// <summary>Waits for more bytes; false at the end of the stream.</summary>
    public bool Fill(Stream stream)
    {
        var left = _end - _start;
        var isReplaced = _needed > _buffer.Length || (_needed <= UsualSize && _buffer.Length > LargestKept);
        var next = isReplaced ? new byte[Math.Max(_needed, UsualSize)] : _buffer;
        if (isReplaced || _start > 0) _buffer.AsSpan(_start, left).CopyTo(next);
        (_buffer, _start, _end) = (next, 0, left);
        var read = stream.Read(_buffer, _end, _buffer.Length - _end);
        _end += read;
        return read > 0;
    }

    /// <summary>Takes the next frame, which is valid until <see cref="Fill"/>.</summary>
    /// <param name="frame">The frame without its length; only its beginning if it is too long, and empty if its length is negative.</param>
    /// <param name="length">The length that the frame has declared.</param>
    public bool TryRead(out ReadOnlySpan<byte> frame, out int length)
    {
        frame = default;
        var skipped = Math.Min(_toSkip, _end - _start);
        (_start, _toSkip, _needed) = (_start + skipped, _toSkip - skipped, 0);
        var received = _buffer.AsSpan(_start.._end);
        if (!BinaryPrimitives.TryReadInt32BigEndian(received, out length)) return false;
        var kept = length > maxFrame ? Math.Min(length, ReplyHeader) : Math.Max(length, 0);
        _needed = sizeof(int) + kept;
        if (received.Length < _needed) return false;
        frame = received.Slice(sizeof(int), kept);
        (_start, _toSkip) = (_start + _needed, Math.Max(0, length - kept));
        return true;
    }
}
