using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>
/// Estimates the memory that the server builds for a reply or an event, in bytes. Long values and whole lists of
/// children do not count, because a reply only references them in the tree.
/// </summary>
internal static class OutputSize
{
    // A reply with its stat, an event with its entry in a table, or an ACL entry with a masked id.
    private const int Message = 96;

    // A string's header, and the reference to it.
    private const int Text = 32;

    public static long Of(IZabMessage content) => Message + content switch
    {
        DataReply { Data.Length: <= ZnodeHead.MaxDataBytes and var copied } => copied,
        DataReply or StatReply => 0,
        WatchEvent fired => Of(fired.Path),
        CreatedReply created => Of(created.Path),
        SyncReply synced => Of(synced.Path),
        ChildrenPageReply page => page.Names.Sum(Of),
        PathsReply ephemerals => ephemerals.Paths.Sum(Of),
        AclReply acl => (long)acl.Acl.Count * Message,
        MultiReply multi => multi.Results.Sum(Of),
        PieceReply piece => piece.Bytes.Length,
        BackupReply piece => piece.Bytes.Length,
        _ => 0,
    };

    private static long Of(string text) => Text + ((long)sizeof(char) * text.Length);
}
