using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>A row of a snapshot.</summary>
/// <param name="Number">The row number, starting at 1.</param>
/// <param name="Bytes">The content; null if the store already has the row.</param>
internal readonly record struct SnapshotRow(int Number, byte[]? Bytes)
{
    /// <summary>The rows of a snapshot that shares no parts with another one.</summary>
    public static IEnumerable<SnapshotRow> Of(IEnumerable<byte[]> chunks) =>
        chunks.Select(static (chunk, index) => new SnapshotRow(index + 1, chunk));
}

/// <summary>
/// Tracks which parts of this server's latest snapshots are stored. The next snapshot writes only the other parts, so its cost
/// depends on how much has changed, not on the size of the tree.
/// </summary>
/// <param name="number">The snapshot number. Snapshots that share parts have the same number, and so the same persistence id.</param>
internal sealed class SavedParts(int number)
{
    // The parts of the last snapshot, keyed by their first piece.
    private Dictionary<PieceKey, TreePart> parts = [];
    private long stored;
    private long size;

    public int Number => number;

    /// <summary>The last row; 0 if there is none.</summary>
    public int LastRow { get; private set; }

    /// <summary>
    /// True if the next snapshot may use the same number. Rows of one number are only deleted together, so a new number starts once
    /// a third of them is garbage. A tree of a single part has nothing to share.
    /// </summary>
    public bool HasRoom => parts.Count > 1 && stored <= size * 3 / 2;

    /// <summary>Estimates whether the next snapshot would write fewer bytes than given. Stops at the limit.</summary>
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

    /// <summary>Produces the rows of a snapshot lazily. The last row lists the parts, and is always written.</summary>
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
