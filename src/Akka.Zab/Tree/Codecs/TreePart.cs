using System.Buffers.Binary;

namespace Akka.Zab.Tree;

/// <summary>A part of a tree, as <see cref="PartWriter"/> made it and a store has it.</summary>
/// <param name="store">Who has it.</param>
/// <param name="bytes">What it consists of.</param>
/// <param name="pages">
/// How many whole pages of the tree it ends with: as long as those are there, one after the other, it need not be made again.
/// 0 if it is made again each time.
/// </param>
/// <param name="prefix">What comes before those pages.</param>
internal sealed class TreePart(object store, byte[] bytes, int pages, byte[] prefix)
{
    private byte[]? bytes = bytes;

    public object Store => store;

    public int Pages => pages;

    public byte[] Prefix => prefix;

    public int Length { get; } = bytes.Length;

    public uint Checksum { get; } = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(SnapshotCodec.ChecksumAt));

    /// <summary>In which row the store has it; 0 if it has not.</summary>
    public int Row { get; set; }

    /// <summary>What it consists of, to be stored. The pages keep this object, and must not keep the bytes.</summary>
    public byte[] TakeBytes()
    {
        var taken = bytes ?? throw new InvalidOperationException("The bytes of this part are taken.");
        bytes = null;
        return taken;
    }
}
