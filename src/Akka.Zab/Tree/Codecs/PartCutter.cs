using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>
/// Cuts a tree into the parts of <see cref="SnapshotParts"/>, so that most of them are those of the tree before it. Where a
/// part ends depends on the pieces there, so a change moves the ends near it and no others.
/// </summary>
internal static class PartCutter
{
    /// <summary>A part ends after it has the least, and before it has the most unless one znode takes more.</summary>
    private const int LeastBytes = 256 * 1024;
    private const int MostBytes = 1024 * 1024;

    /// <summary>The pieces of each part, and what they take, more or less. They are found one part at a time.</summary>
    public static IEnumerable<(Piece[] Pieces, long Bytes)> Cut(ZnodeTree tree)
    {
        var pieces = new List<Piece>();
        var acls = new HashSet<IReadOnlyList<Acl>>(ReferenceEqualityComparer.Instance);
        var length = 0L;
        foreach (var piece in PiecesOf(tree))
        {
            var bytes = Take(piece);
            if (EndsBefore(length, bytes, piece.Lot))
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

    // The more a piece takes, the likelier a part ends before it; so parts are as long on average whatever is in them.
    private static bool EndsBefore(long length, long bytes, uint lot) =>
        length >= LeastBytes && (length + bytes > MostBytes || lot / (double)uint.MaxValue < bytes / (double)LeastBytes);

    /// <summary>The sessions, and then the znodes depth first: light pages as they are, heavy ones a znode at a time.</summary>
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
