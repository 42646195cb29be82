using System.Buffers;

namespace Akka.Zab.Admin.Transfers;

/// <summary>A response's bytes in a list of arrays. Unlike one array, it grows without copies and spare room.</summary>
internal sealed class PieceBuffer : IBufferWriter<byte>
{
    private const int FirstPieceBytes = 1 << 10, MaxPieceBytes = 64 << 10;

    private readonly List<ReadOnlyMemory<byte>> _full = [];
    private byte[] _last = [];
    private int _lastLength;

    /// <summary>The number of bytes written.</summary>
    public long Length { get; private set; }

    /// <summary>The size of all arrays.</summary>
    public long Capacity { get; private set; }

    /// <summary>The bytes written, in order.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> Pieces => _full.Append(_last.AsMemory(0, _lastLength));

    public void Advance(int count)
    {
        _lastLength += count;
        Length += count;
    }

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (_last.Length - _lastLength < Math.Max(1, sizeHint))
        {
            if (_lastLength > 0) _full.Add(_last.AsMemory(0, _lastLength));
            var size = Math.Max(sizeHint, (int)Math.Clamp(Capacity, FirstPieceBytes, MaxPieceBytes));
            (_last, _lastLength) = (GC.AllocateUninitializedArray<byte>(size), 0);
            Capacity += size;
        }
        return _last.AsMemory(_lastLength);
    }

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
}
