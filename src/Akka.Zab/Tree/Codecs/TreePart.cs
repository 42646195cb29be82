using System.Buffers.Binary;

namespace Akka.Zab.Tree;

/// <summary>Describes a stored snapshot part, without keeping its pieces or bytes in memory.</summary>
/// <param name="row">The row that stores the part.</param>
/// <param name="pieces">The pieces in the part.</param>
/// <param name="bytes">The output of <see cref="PartWriter"/> for those pieces.</param>
internal sealed class TreePart(int row, Piece[] pieces, byte[] bytes)
{
    private readonly PieceKey[] keys = Array.ConvertAll(pieces, static piece => piece.Key);

    public int Row => row;

    public PieceKey First => keys[0];

    public int Length { get; } = bytes.Length;

    public uint Checksum { get; } = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(SnapshotCodec.ChecksumAt));

    /// <summary>Whether these pieces of a later tree would make the same part.</summary>
    public bool Is(Piece[] later) => keys.SequenceEqual(later.Select(static piece => piece.Key));
}
