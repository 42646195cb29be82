using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.ZooKeeper.Jute;

/// <summary>
/// The connection answers a plain read from the bytes of its request and those of the tree, with no object in between. A
/// read that leaves a watch, that fails, or that has a long reply is not plain.
/// </summary>
internal static class DirectReply
{
    /// <summary>Whether a frame may be a plain read, by its operation.</summary>
    public static bool MayBePlain(ReadOnlySpan<byte> frame) => frame.Length >= RequestDecoder.HeaderSize
        && (OpCode)RequestDecoder.OperationOf(frame) is OpCode.GetData or OpCode.Exists or OpCode.GetChildren or OpCode.GetChildren2;

    /// <summary>Writes the reply to a plain read. False, and nothing is written, for any other frame.</summary>
    /// <param name="writer">Where to.</param>
    /// <param name="frame">The request.</param>
    /// <param name="reads">Counts what is read.</param>
    /// <param name="view">What is read.</param>
    /// <param name="maxReply">The longest reply to a read, in bytes.</param>
    public static bool TryWrite(
        scoped ref JuteWriter writer, ReadOnlySpan<byte> frame, DirectReads reads, ref TreeView view, int maxReply)
    {
        if (!MayBePlain(frame)) return false;
        var request = new JuteReader(frame);
        var (xid, operation) = (request.ReadInt(), (OpCode)request.ReadInt());
        var path = request.ReadBytes(out _);
        if (request.ReadBool() || request.Malformed || !view.TryRead(path, out var znode)) return false;

        // Data and names alike are a number and bytes.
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
            if (ZnodeTree.NamesOfChildren(znode) is ChildNames { IsShort: true } names) bytes = names.Sized;
            else if (number > 0) return false;
        }

        var most = ReplySize.Header + sizeof(int) + bytes.Length + JuteWriter.StatSize;
        if (most > Math.Min(maxReply, LongReply.Threshold)) return false;
        writer.Begin(most);
        writer.ReplyHeader(xid, view.Tree.LastZxid, ZabError.Ok);
        if (number is { } first) writer.Int(first);
        writer.Bytes(bytes);
        if (operation != OpCode.GetChildren) writer.Stat(znode.Stat);
        writer.End();
        if (operation == OpCode.GetData) reads.Count(path, bytes.Length);
        return true;
    }
}
