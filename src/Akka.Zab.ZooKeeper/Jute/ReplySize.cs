using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.ZooKeeper.Jute;

/// <summary>How many bytes a reply takes: at most, or exactly where it is the reply to a read.</summary>
internal static class ReplySize
{
    /// <summary>The header of a reply.</summary>
    public const int Header = 16;

    /// <summary>The header of one result in a multi.</summary>
    public const int MultiHeader = 9;

    /// <summary>What follows the header.</summary>
    /// <param name="reply">The reply.</param>
    /// <param name="shape">How it is laid out: names may come without the stat.</param>
    public static long OfBody(IZabMessage reply, ReplyShape shape) => reply switch
    {
        DataReply data => sizeof(int) + (data.Data?.Length ?? 0) + JuteWriter.StatSize,
        StatReply => JuteWriter.StatSize,
        CreatedReply created => JuteWriter.MaxSize(created.Path) + JuteWriter.StatSize,
        ChildrenReply children => Of(children.Names) + (shape == ReplyShape.Children ? 0 : JuteWriter.StatSize),
        ChildrenPageReply page => Of(page.Names) + JuteWriter.StatSize + 1,
        AclReply acl => Of(acl.Acl) + JuteWriter.StatSize,
        WhoAmIReply who => Of(who.Identities),
        SyncReply sync => JuteWriter.MaxSize(sync.Path),
        PathsReply paths => Of(paths.Paths),
        BackupReply backup => sizeof(long) + JuteWriter.Size(backup.Bytes),
        PieceReply piece => JuteWriter.Size(piece.Bytes) + 1,
        CountReply => sizeof(int),
        DoneReply => sizeof(int),
        _ => 0,
    };

    /// <summary>A multi's reply as a whole.</summary>
    /// <param name="multi">The reply.</param>
    /// <param name="reads">Whether it is one to reads.</param>
    public static long OfMulti(MultiReply multi, out bool reads)
    {
        reads = false;
        long size = Header + MultiHeader;
        for (var i = 0; i < multi.Results.Count; i++)
        {
            var result = multi.Results[i];
            reads |= result is DataReply or ChildrenReply;
            size += MultiHeader + (result is ErrorReply ? sizeof(int) : OfBody(result, ReplyShape.Children));
        }
        return size;
    }

    /// <summary>Lists are long: walk them as arrays where they are arrays.</summary>
    public static ReadOnlySpan<string> Strings(IReadOnlyList<string> list) => list as string[] ?? [.. list];

    static long Of(IReadOnlyList<string> strings)
    {
        var size = (long)sizeof(int);
        if (strings is ChildNames inTree) return size + inTree.SizedLength;
        foreach (var text in Strings(strings)) size += sizeof(int) + Encoding.UTF8.GetByteCount(text);
        return size;
    }

    static int Of(IReadOnlyList<Acl> acl)
    {
        var size = sizeof(int);
        foreach (var entry in acl)
        {
            size += (3 * sizeof(int)) + Encoding.UTF8.GetByteCount(entry.Scheme)
                + Encoding.UTF8.GetByteCount(entry.Id);
        }
        return size;
    }

    static int Of(IReadOnlyList<Identity> identities)
    {
        var size = sizeof(int);
        foreach (var identity in identities)
            size += JuteWriter.MaxSize(identity.Scheme) + JuteWriter.MaxSize(identity.Id);
        return size;
    }
}
