using System.Buffers.Binary;
using System.Security.Cryptography;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>A row of a snapshot.</summary>
/// <param name="Number">Which row; the first is 1.</param>
/// <param name="Bytes">What it holds; null if the store has it already.</param>
internal readonly record struct SnapshotRow(int Number, byte[]? Bytes)
{
    /// <summary>The rows of a snapshot that shares none with another.</summary>
    public static IEnumerable<SnapshotRow> Of(IEnumerable<byte[]> chunks) =>
        chunks.Select(static (chunk, index) => new SnapshotRow(index + 1, chunk));
}

/// <summary>
/// The rows in which the snapshot store has the last trees of this server. The next snapshot writes the parts that are in
/// none of them, so what it costs goes by what has changed, not by how much there is.
/// </summary>
/// <param name="number">The number of the snapshots that are there; they share a name in the store.</param>
internal sealed class SavedParts(int number)
{
    private readonly object store = new();

    // The parts of the last tree that are made anew each time, by what they consist of.
    private Dictionary<UInt128, TreePart> known = [];
    private int parts;
    private long stored;
    private long size;

    public int Number => number;

    /// <summary>The last row; 0 if there is none.</summary>
    public int LastRow { get; private set; }

    /// <summary>
    /// Whether the next snapshot goes here, too. All that is here is deleted at once, so it goes elsewhere when a third of
    /// it is of no use any more. A tree that is one part has nothing to share.
    /// </summary>
    public bool HasRoom => parts > 1 && stored <= size * 3 / 2;

    /// <summary>Whether what the next snapshot writes takes less than so many bytes, more or less.</summary>
    public bool TakesLessThan(long bytes, ZnodeTree tree) => HasRoom && PartWriter.TakesLessThan(bytes, tree, store);

    /// <summary>The rows of a tree, made one at a time. The last one is written in any case.</summary>
    public IEnumerable<SnapshotRow> Write(ZnodeTree tree)
    {
        var (before, contents) = (known, new List<TreePart>());
        known = [];
        foreach (var made in new PartWriter(tree, store).Write())
        {
            var part = made;
            byte[]? bytes = null;
            if (part.Row == 0)
            {
                bytes = part.TakeBytes();
                if (part.Pages == 0 && IsThere(ref part, bytes, before))
                    bytes = null;
            }

            if (bytes is not null)
            {
                part.Row = ++LastRow;
                stored += part.Length;
            }

            contents.Add(part);
            yield return new SnapshotRow(part.Row, bytes);
        }

        parts = contents.Count;
        size = contents.Sum(static part => (long)part.Length);
        var last = SnapshotParts.WriteContents(tree, contents);
        stored += last.Length;
        yield return new SnapshotRow(++LastRow, last);
    }

    private bool IsThere(ref TreePart part, byte[] bytes, Dictionary<UInt128, TreePart> before)
    {
        var digest = BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(bytes));
        var isThere = known.TryGetValue(digest, out var same) || before.TryGetValue(digest, out same);
        if (isThere)
            part = same!;
        known[digest] = part;
        return isThere;
    }
}
