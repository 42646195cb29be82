using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Server.Cli.Backups;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Subtrees;

/// <summary>Exports a subtree from a backup, which unlike a running ensemble tells every znode's type.</summary>
internal static class BackupSubtree
{
    public static Task<SubtreeExport> ReadAsync(string backup, HistoryPoint? at, string root, ProgressLine line)
    {
        if (PathSyntax.Describe(root) is { } fault) throw new RefusedException($"{root}: {fault}");
        if (ZnodePath.IsWithin(root, ZnodePath.Reserved)) throw new RefusedException(ZnodePath.ReservedError(root).Message);
        // The history is written in the background, so its end need not be the server's latest state.
        if (at is null && File.Exists(Path.Combine(backup, "journal.db")))
            throw new RefusedException($"{backup} is a data folder. To export from its history, add --at.");
        var tree = BackupLoader.Load(backup, at).Tree;
        if (!tree.TryGet(root, out var top)) throw new RefusedException($"{root}: The znode is not in {backup} as of {Zxid.Text(tree.LastZxid)}.");
        var progress = new CountProgress(line, "Znodes read");
        return SubtreeExport.FillAsync(znodes =>
        {
            foreach (var znode in Walk(root, top))
            {
                znodes.Add(znode);
                progress.Report(znodes.Count);
            }
            return Task.FromResult(root);
        });
    }

    static IEnumerable<ExportedZnode> Walk(string root, Znode top)
    {
        List<string> paths = [];
        for (var walk = new ZnodeWalk(top); walk.MoveNext();)
        {
            var znode = walk.Current;
            paths.RemoveRange(walk.Depth, paths.Count - walk.Depth);
            var path = walk.Depth == 0 ? root : ZnodePath.Child(paths[^1], znode.Head.NameString);
            paths.Add(path);
            if (ZnodePath.IsWithin(path, ZnodePath.Reserved)) continue;
            var head = znode.Head.Unpack();
            var type = head switch
            {
                { EphemeralOwner: not 0 } => ZnodeType.Ephemeral,
                { Lifetime: HeadStat.Container } => ZnodeType.Container,
                { Lifetime: > 0 } => ZnodeType.TimeToLive,
                _ => ZnodeType.Persistent,
            };
            yield return new ExportedZnode(path, znode.Data, znode.Acl ?? Acl.Open, type, Math.Max(0, head.Lifetime));
        }
    }
}
