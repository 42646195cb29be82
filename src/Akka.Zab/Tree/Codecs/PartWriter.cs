using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>Encodes <see cref="SnapshotParts"/>, one at a time. Not thread-safe.</summary>
internal sealed class PartWriter
{
    private readonly ByteWriter part = new();
    private readonly ByteWriter record = new();
    private readonly Dictionary<IReadOnlyList<Acl>, int> acls = new(AclContent.Instance);

    /// <summary>The bytes of the part that consists of these pieces.</summary>
    public byte[] Write(Piece[] pieces)
    {
        part.Clear();
        part.Take(SnapshotParts.HeaderBytes);
        acls.Clear();
        foreach (var piece in pieces)
        {
            switch (piece)
            {
                case SessionPiece session:
                    SnapshotCodec.WriteSession(record, session.Session);
                    Append();
                    break;
                case ZnodePiece znode:
                    Write(znode.Depth, znode.Znode);
                    break;
                case PagePiece page:
                    for (var i = 0; i < page.Page.Count; i++)
                        WriteWithAllBelow(page.Depth, page.Page.Items[i]);
                    break;
            }
        }

        return SnapshotParts.Finish(part);
    }

    private void WriteWithAllBelow(int depth, in Znode top)
    {
        if (top.ChildCount == 0)
        {
            Write(depth, top);
            return;
        }

        for (var walk = new ZnodeWalk(top); walk.MoveNext();)
            Write(depth + walk.Depth, walk.Current);
    }

    private void Write(int depth, in Znode znode)
    {
        if (SnapshotCodec.WriteNewAcl(record, znode, acls, out var aclNumber))
            Append();
        SnapshotCodec.WriteZnode(record, depth, znode, aclNumber);
        Append();
    }

    private void Append()
    {
        part.Count(record.Length);
        record.Written.CopyTo(part.Take(record.Length));
    }
}
