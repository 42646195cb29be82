using System.Numerics;

namespace Akka.Zab.Tree;

/// <summary>
/// Says which piece it is. A committed tree is never changed, so a piece of a later tree with an equal key has the same
/// records. A key keeps no page and no long value in memory.
/// </summary>
/// <param name="Mark">An object that only this piece has.</param>
/// <param name="Number">What may differ although the mark is the same.</param>
/// <param name="Count">The same.</param>
internal readonly record struct PieceKey(object Mark, long Number = 0, int Count = 0);

/// <summary>Something of a tree that goes into one part of a snapshot as a whole.</summary>
internal abstract record Piece
{
    public abstract PieceKey Key { get; }

    /// <summary>What its records take, more or less, without the ACL of a <see cref="ZnodePiece"/>.</summary>
    public abstract int Bytes { get; }

    /// <summary>A number that looks random, and stays while data is set. It decides whether a part begins here.</summary>
    public abstract uint Lot { get; }
}

/// <summary>An open session.</summary>
internal sealed record SessionPiece(Session Session) : Piece
{
    public override PieceKey Key => new(Session.State.Record, Session.Id);

    public override int Bytes => PageWeight.OfRecord + Session.State.Record.Secret.Length;

    public override uint Lot => BitOperations.Crc32C(0, (ulong)Session.Id);
}

/// <summary>A znode without its children. It gets another head whenever it gets other data or another ACL.</summary>
internal sealed record ZnodePiece(int Depth, Znode Znode) : Piece
{
    public override PieceKey Key => Znode.Body is Parent parent
        ? new(Znode.Head.Identity, parent.ChildrenZxid, parent.Creations)
        : new(Znode.Head.Identity);

    public override int Bytes => PageWeight.BytesOf(Znode);

    public override uint Lot => PageWeight.LotOf(Znode);
}

/// <summary>The znodes of a page with all that is below them. The page is another one whenever any of that has changed.</summary>
internal sealed record PagePiece(int Depth, MapLeaf<Znode, ZnodeHead> Page) : Piece
{
    public PageWeight Weight => PageWeight.Of(Page);

    public override PieceKey Key => new(Weight);

    public override int Bytes => Weight.Bytes;

    public override uint Lot => Weight.Lot;
}
