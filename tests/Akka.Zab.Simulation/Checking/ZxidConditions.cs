using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Checking;

/// <summary>
/// The conditions of writes that refer to zxids. <see cref="TreeModel"/> has no zxids, so these are checked against the
/// committed history. In a multi, the condition must be the first operation.
/// </summary>
internal static class ZxidConditions
{
    /// <summary>True if the reply says that the request's condition did not hold.</summary>
    public static bool Refused(Request request, Reply reply) => (request, reply) switch
    {
        (Multi { Operations: [var first, ..] }, MultiReply { Results: [var result, ..] }) => Refused(first, result),
        (CheckUnchanged or CheckAccess or DeleteTree, ErrorReply { Error: ZabError.BadVersion }) => true,
        _ => false,
    };

    /// <summary>True if the request has no condition, or the tree meets it. A failed one never holds again.</summary>
    public static bool Hold(Request request, ZnodeTree tree) => request switch
    {
        Multi { Operations: [var first, ..] } => Hold(first, tree),
        CheckUnchanged { Stat: var seen } check => Find(tree, check.Path) is { Stat: var now }
            && now.ModifiedZxid == seen.ModifiedZxid && now.AclVersion == seen.AclVersion
            && (check.IgnoreChildren || now.ChildrenZxid == seen.ChildrenZxid),
        CheckAccess check => Find(tree, check.Path) is { Stat: var now } && now.CreatedZxid <= check.ExistsSince,
        DeleteTree { UnchangedSince: not 0 } delete => IsUnchanged(tree, delete.Path, delete.UnchangedSince),
        _ => true,
    };

    private static bool IsUnchanged(ZnodeTree tree, string path, long since) =>
        Find(tree, path) is { Stat: var stat, Names: var names }
        && stat.ModifiedZxid <= since && stat.ChildrenZxid <= since
        && names.All(name => IsUnchanged(tree, $"{path}/{name}", since));

    private static ChildrenReply? Find(ZnodeTree tree, string path) =>
        tree.Read(new GetChildren(path), CommittedHistory.Superuser) as ChildrenReply;
}
