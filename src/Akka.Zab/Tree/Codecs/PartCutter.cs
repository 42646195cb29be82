using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Splits a tree into <see cref="SnapshotParts"/> by content-defined chunking, so that most parts equal those of the
/// previous snapshot: a change moves only the boundaries near it.
/// </summary>
internal static class PartCutter
{
    /// <summary>The minimum and maximum size of a part. Only a single large znode can exceed the maximum.</summary>
    private const int MinBytes = 256 * 1024;
    private const int MaxBytes = 1024 * 1024;

    /// <summary>Lazily yields the pieces of each part, and their approximate size.</summary>
    public static IEnumerable<(Piece[] Pieces, long Bytes)> Cut(ZnodeTree tree)
    {
        var pieces = new List<Piece>();
        var acls = new HashSet<IReadOnlyList<Acl>>(ReferenceEqualityComparer.Instance);
        var length = 0L;
        foreach (var piece in PiecesOf(tree))
        {
            var bytes = Take(piece);
            if (EndsBefore(length, bytes, piece.BoundaryHash))
            {
                yield return ([.. pieces], length);
                pieces.Clear();
                acls.Clear();
                (length, bytes) = (0, Take(piece));
            }

            pieces.Add(piece);
            length += bytes;
        }

        yield return ([.. pieces], length);

        long Take(Piece piece) =>
            piece.Bytes + (piece is ZnodePiece { Znode.Acl: { } acl } && acls.Add(acl) ? PageWeight.BytesOf(acl) : 0);
    }

    // The probability of a boundary is proportional to the piece's size, so the average part size is independent of the
    // content.
    private static bool EndsBefore(long length, long bytes, uint boundaryHash) =>
        length >= MinBytes && (length + bytes > MaxBytes || boundaryHash / (double)uint.MaxValue < bytes / (double)MinBytes);

    /// <summary>
    /// Yields the sessions, then the znodes depth first: light pages whole, heavy ones znode by znode.
    /// </summary>
    private static IEnumerable<Piece> PiecesOf(ZnodeTree tree)
    {
        foreach (var session in tree.State.Sessions)
            yield return new SessionPiece(session);
        var next = new Stack<Piece>([new ZnodePiece(0, tree.State.Root)]);
        while (next.TryPop(out var piece))
        {
            if (piece is PagePiece { Weight.IsLight: false } heavy)
            {
                for (var i = heavy.Page.Count - 1; i >= 0; i--)
                    next.Push(new ZnodePiece(heavy.Depth, heavy.Page.Items[i]));
                continue;
            }

            yield return piece;
            if (piece is not ZnodePiece { Znode.Body: Parent parent } folder)
                continue;
            var pages = parent.Children.Leaves();
            for (var i = pages.Length - 1; i >= 0; i--)
                next.Push(new PagePiece(folder.Depth + 1, pages[i]));
        }
    }
}
