using Akka.Zab.Client;
using Akka.Zab.Client.Subtrees;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Subtrees;

/// <summary>Exports a subtree from a backup file, which unlike a running ensemble tells every znode's type.</summary>
internal static class BackupSubtree
{
    public static SubtreeExport Read(string backup, string root, IProgress<int> progress)
    {
        if (PathSyntax.Describe(root) is { } fault) throw new RefusedException($"{root}: {fault}");
        if (SubtreePaths.IsWithin(root, SubtreePaths.Reserved)) throw new RefusedException(SubtreePaths.ReservedError(root).Message);
        var tree = ReadTree(backup);
        List<ExportedZnode> znodes = [];
        for (var pending = new Stack<string>([root]); pending.TryPop(out var path);)
        {
            if (path == SubtreePaths.Reserved) continue;
            if (!tree.TryGet(path, out var znode)) throw new RefusedException($"{path}: The znode is not in {backup}.");
            var head = znode.Head.Unpack();
            var type = head switch
            {
                { EphemeralOwner: not 0 } => ZnodeType.Ephemeral,
                { Lifetime: HeadStat.Container } => ZnodeType.Container,
                { Lifetime: > 0 } => ZnodeType.TimeToLive,
                _ => ZnodeType.Persistent,
            };
            znodes.Add(new ExportedZnode(path, znode.Data, znode.Acl ?? Acl.Open, type, Math.Max(0, head.Lifetime)));
            foreach (var name in ZnodeTree.NamesOfChildren(znode)) pending.Push(SubtreePaths.Child(path, name));
            progress.Report(znodes.Count);
        }
        return new SubtreeExport(root, znodes);
    }

    static ZnodeTree ReadTree(string backup)
    {
        if (backup.Length == 0 || Directory.Exists(backup)) throw new RefusedException($"--from needs a backup file, and \"{backup}\" is not a file.");
        try
        {
            using var file = File.OpenRead(backup);
            return SnapshotFile.Read(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new RefusedException($"{backup}: {e.Message}");
        }
    }
}
