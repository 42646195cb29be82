using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Queries;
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
        if (ZnodePath.IsWithin(root, ZnodePath.Reserved))
            throw new RefusedException(ZnodePath.ReservedError(root).Message);
        var loaded = SourceCommand.TreeAt(backup, at, "To export from its history, add --at.");
        SourceCommand.Describe(loaded, at);
        var tree = loaded.Tree;
        if (!tree.TryGet(root, out _))
            throw new RefusedException($"{root}: The znode is not in {backup} as of {Zxid.Text(tree.LastZxid)}.");
        var progress = new CountProgress(line, "Znodes read");
        return SubtreeExport.FillAsync(znodes =>
        {
            var position = new HistoryPosition(tree.LastZxid, loaded.Time ?? default);
            foreach (var (path, znode, _) in ZnodePair.Walk(root, tree, null, int.MaxValue, static _ => true, default))
            {
                if (ZnodePath.IsWithin(path, ZnodePath.Reserved)) continue;
                znodes.Add(SubtreeExport.Convert(HistoryAccess.Show(path, znode!.Value, position, HistoryAccess.Full)));
                progress.Report(znodes.Count);
            }
            return Task.FromResult(root);
        });
    }
}
