using System.Numerics;

namespace Akka.Zab.Tree;

/// <summary>
/// Identifies a piece. Committed trees are immutable, so a piece of a later tree with an equal key has the same
/// records. A key does not keep pages or large values alive.
/// </summary>
/// <param name="Mark">An object unique to this piece.</param>
/// <param name="Number">A value that can change while the mark stays the same.</param>
/// <param name="Count">A second such value.</param>
internal readonly record struct PieceKey(object Mark, long Number = 0, int Count = 0);

/// <summary>A unit of a tree that is never split across snapshot parts.</summary>
internal closed record Piece
{
    public abstract PieceKey Key { get; }

    /// <summary>The approximate size of its records, without the ACL of a <see cref="ZnodePiece"/>.</summary>
    public abstract int Bytes { get; }

    /// <summary>A hash that decides whether a part starts here. It does not change when data is set.</summary>
    public abstract uint BoundaryHash { get; }
}

/// <summary>An open session.</summary>
internal sealed record SessionPiece(Session Session) : Piece
{
    public override PieceKey Key => new(Session.State.Record, Session.Id);

    public override int Bytes => PageWeight.OfRecord + Session.State.Record.Secret.Length;

    public override uint BoundaryHash => BitOperations.Crc32C(0, (ulong)Session.Id);
}

/// <summary>A znode without its children. Its head is replaced whenever its data or ACL changes.</summary>
internal sealed record ZnodePiece(int Depth, Znode Znode) : Piece
{
    public override PieceKey Key => Znode.Body is Parent parent
        ? new(Znode.Head.Identity, parent.ChildrenZxid, parent.Creations)
        : new(Znode.Head.Identity);

    public override int Bytes => PageWeight.BytesOf(Znode);

    public override uint BoundaryHash => PageWeight.HashOf(Znode);
}

/// <summary>The znodes of a page and their descendants. The page is replaced whenever any of them changes.</summary>
internal sealed record PagePiece(int Depth, MapLeaf<Znode, ZnodeHead> Page) : Piece
{
    public PageWeight Weight => PageWeight.Of(Page);

    public override PieceKey Key => new(Weight);

    public override int Bytes => Weight.Bytes;

    public override uint BoundaryHash => Weight.BoundaryHash;
}
