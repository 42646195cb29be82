using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.ZooKeeper.Jute;

/// <summary>
/// Encodes the reply to a plain read straight from the tree's bytes, without allocating. A read is plain unless it sets a
/// watch, fails, or has a long reply.
/// </summary>
internal static class DirectReply
{
    /// <summary>True if the frame's operation can be a plain read.</summary>
    public static bool MayBePlain(ReadOnlySpan<byte> frame) => frame.Length >= RequestDecoder.HeaderSize
        && (OpCode)RequestDecoder.OperationOf(frame) is OpCode.GetData or OpCode.Exists or OpCode.GetChildren or OpCode.GetChildren2;

    /// <summary>Writes the reply to a plain read. For any other frame it writes nothing and returns false.</summary>
    /// <param name="writer">Receives the reply.</param>
    /// <param name="frame">The request.</param>
    /// <param name="reads">Counts the bytes read.</param>
    /// <param name="view">The tree, as this client may see it.</param>
    /// <param name="maxReply">The longest reply to a read, in bytes.</param>
    public static bool TryWrite(
        scoped ref JuteWriter writer, ReadOnlySpan<byte> frame, DirectReads reads, ref TreeView view, int maxReply)
    {
        if (!MayBePlain(frame)) return false;
        var request = new JuteReader(frame);
        var (xid, operation) = (request.ReadInt(), (OpCode)request.ReadInt());
        var path = request.ReadBytes(out _);
        if (request.ReadBool() || request.Malformed || !view.TryRead(path, out var znode)) return false;

        // Data and child names have the same layout: a length or count, then bytes.
        int? number = null;
        ReadOnlySpan<byte> bytes = [];
        if (operation == OpCode.GetData)
        {
            bytes = znode.DataInPlace;
            number = znode.HasData ? bytes.Length : -1;
        }
        else if (operation != OpCode.Exists)
        {
            number = znode.ChildCount;
            if (ZnodeTree.NamesOfChildren(znode) is ChildNames { IsShort: true } names) bytes = names.Sized[0].Span;
            else if (number > 0) return false;
        }

        var maxSize = ReplySize.Header + sizeof(int) + bytes.Length + JuteWriter.StatSize;
        if (maxSize > Math.Min(maxReply, LongReply.Threshold)) return false;
        writer.Begin(maxSize);
        writer.ReplyHeader(xid, view.Tree.LastZxid, ZabError.Ok);
        if (number is { } first) writer.Int(first);
        writer.Bytes(bytes);
        if (operation != OpCode.GetChildren) writer.Stat(znode.Stat);
        writer.End();
        if (operation == OpCode.GetData) reads.Count(path, bytes.Length);
        return true;
    }
}
