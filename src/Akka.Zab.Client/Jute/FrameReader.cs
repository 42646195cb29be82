using System.Buffers;
using System.Buffers.Binary;

namespace Akka.Zab.Client.Jute;

/// <summary>
/// Cuts frames out of what was received. A frame that lies in one piece is given in place; one that does not is put
/// together in a buffer of the reader's; of one that is too long only the beginning is given, and the rest passed over.
/// </summary>
/// <param name="maxFrame">The longest frame that is given whole, in bytes.</param>
/// <param name="longest">
/// The longest of which the beginning is given; 0 for sixteen times <paramref name="maxFrame"/>, beyond which it is no
/// request, but something else than ZooKeeper's protocol.
/// </param>
internal sealed class FrameReader(int maxFrame, int longest = 0) : IDisposable
{
    const int KeptBuffer = 64 * 1024;

    const int LongestPassedOver = 16;

    // Of a frame that is too long: the header of a request, so that it can be answered.
    const int Beginning = 8;

    readonly int _maxPassedOver =
        longest > 0 ? longest : (int)Math.Min((long)maxFrame * LongestPassedOver, int.MaxValue);
    byte[] _together = [];
    int _toPassOver;

    /// <summary>How much of the frame that was found to be too long is left, and will be passed over.</summary>
    public int ToPassOver => _toPassOver;

    /// <summary>Somebody else reads the rest of that frame.</summary>
    public void LeaveRest() => _toPassOver = 0;

    /// <summary>What <see cref="TryRead"/> found.</summary>
    public enum Found
    {
        /// <summary>A frame.</summary>
        Frame,

        /// <summary>Not all of the next frame has been received.</summary>
        Incomplete,

        /// <summary>The first bytes of a frame that is longer than frames may be. The rest is not kept.</summary>
        TooLong,

        /// <summary>A length that no frame may have.</summary>
        BadLength,
    }

    /// <summary>Takes the next frame off <paramref name="received"/>. The frame is valid until the next call.</summary>
    public Found TryRead(ref ReadOnlySequence<byte> received, out ReadOnlySpan<byte> frame)
    {
        frame = default;
        if (_toPassOver > 0 && !PassOver(ref received)) return Found.Incomplete;
        if (!TryPeek(received.FirstSpan, out frame)) return TryReadAcross(ref received, out frame);
        received = received.Slice(sizeof(int) + frame.Length);
        return Found.Frame;
    }

    /// <summary>The next frame, if all of it is in this piece and it is not too long. Nothing is taken.</summary>
    public bool TryPeek(ReadOnlySpan<byte> piece, out ReadOnlySpan<byte> frame)
    {
        frame = default;
        if (_toPassOver > 0 || !BinaryPrimitives.TryReadInt32BigEndian(piece, out var length)) return false;
        if ((uint)length > (uint)maxFrame || piece.Length - sizeof(int) < length) return false;
        frame = piece.Slice(sizeof(int), length);
        return true;
    }

    /// <summary>The length of the incomplete frame that will be given whole; 0 if there is none, or its length has not come.</summary>
    public int NextLength(in ReadOnlySequence<byte> received)
    {
        if (_toPassOver > 0 || received.Length < sizeof(int)) return 0;
        var reader = new SequenceReader<byte>(received);
        return reader.TryReadBigEndian(out int length) && length <= maxFrame ? length : 0;
    }

    /// <summary>Returns the buffer of a large frame to the pool. The last frame is no longer valid afterwards.</summary>
    public void ReleaseIfLarge()
    {
        if (_together.Length > KeptBuffer) Release();
    }

    public void Dispose() => Release();

    Found TryReadAcross(ref ReadOnlySequence<byte> received, out ReadOnlySpan<byte> frame)
    {
        frame = default;
        if (received.Length < sizeof(int)) return Found.Incomplete;
        Span<byte> prefix = stackalloc byte[sizeof(int)];
        received.Slice(0, sizeof(int)).CopyTo(prefix);
        var length = BinaryPrimitives.ReadInt32BigEndian(prefix);
        if ((uint)length > (uint)_maxPassedOver) return Found.BadLength;
        var tooLong = length > maxFrame;
        var wanted = tooLong ? Math.Min(Beginning, length) : length;
        if (received.Length - sizeof(int) < wanted) return Found.Incomplete;

        if (_together.Length < wanted || _together.Length > KeptBuffer)
        {
            Release();
            _together = ArrayPool<byte>.Shared.Rent(Math.Max(wanted, 4096));
        }
        received.Slice(sizeof(int), wanted).CopyTo(_together);
        frame = _together.AsSpan(0, wanted);
        received = received.Slice(sizeof(int) + wanted);
        if (!tooLong) return Found.Frame;
        _toPassOver = length - wanted;
        return Found.TooLong;
    }

    bool PassOver(ref ReadOnlySequence<byte> received)
    {
        var bytes = (int)Math.Min(received.Length, _toPassOver);
        received = received.Slice(bytes);
        _toPassOver -= bytes;
        return _toPassOver == 0;
    }

    void Release()
    {
        if (_together.Length > 0) ArrayPool<byte>.Shared.Return(_together);
        _together = [];
    }
}
