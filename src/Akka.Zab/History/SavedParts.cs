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
    // The parts of the last tree, by their first pieces.
    private Dictionary<PieceKey, TreePart> parts = [];
    private long stored;
    private long size;

    public int Number => number;

    /// <summary>The last row; 0 if there is none.</summary>
    public int LastRow { get; private set; }

    /// <summary>
    /// Whether the next snapshot goes here, too. All that is here is deleted at once, so it goes elsewhere when a third of
    /// it is of no use any more. A tree that is one part has nothing to share.
    /// </summary>
    public bool HasRoom => parts.Count > 1 && stored <= size * 3 / 2;

    /// <summary>
    /// Whether what the next snapshot writes takes less than so many bytes, more or less. It looks no further than it has to.
    /// </summary>
    public bool TakesLessThan(long bytes, ZnodeTree tree)
    {
        if (!HasRoom)
            return false;
        foreach (var part in PartCutter.Cut(tree))
        {
            if (Find(part.Pieces) is null && (bytes -= part.Bytes) <= 0)
                return false;
        }

        return true;
    }

    /// <summary>The rows of a tree, made one at a time. The last one is written in any case.</summary>
    public IEnumerable<SnapshotRow> Write(ZnodeTree tree)
    {
        var (writer, contents) = (new PartWriter(), new List<TreePart>());
        foreach (var (pieces, _) in PartCutter.Cut(tree))
        {
            byte[]? bytes = null;
            if (Find(pieces) is not { } part)
            {
                bytes = writer.Write(pieces);
                part = new TreePart(++LastRow, pieces, bytes);
                stored += bytes.Length;
            }

            contents.Add(part);
            yield return new SnapshotRow(part.Row, bytes);
        }

        parts = contents.ToDictionary(static part => part.First);
        size = contents.Sum(static part => (long)part.Length);
        var last = SnapshotParts.WriteContents(tree, contents);
        stored += last.Length;
        yield return new SnapshotRow(++LastRow, last);
    }

    private TreePart? Find(Piece[] pieces) => parts.TryGetValue(pieces[0].Key, out var part) && part.Is(pieces) ? part : null;
}
