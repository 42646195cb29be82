using System.Buffers.Binary;

namespace Akka.Zab.Tree;

/// <summary>A part of a tree that a store has. It keeps neither its pieces nor its bytes in memory.</summary>
/// <param name="row">In which row the store has it.</param>
/// <param name="pieces">What it was made from.</param>
/// <param name="bytes">What <see cref="PartWriter"/> made of those.</param>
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
