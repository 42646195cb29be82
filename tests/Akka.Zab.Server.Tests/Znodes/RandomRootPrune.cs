using System.Text.Json;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Tests.Znodes;

internal enum PruneOutcome
{
    Silent,
    Warned,
    Refused,
}

/// <summary>A prune of applications, keys and locks at the real root or a chroot's, which a seed determines.</summary>
internal sealed class RandomRootPrune
{
    // The znodes of a top-level subtree, as suffixes of its path. A name that ends with ! is ephemeral.
    private static readonly string[][] Shapes =
        [[""], ["!"], ["", "/port"], ["", "/db", "/db/host"], ["", "/lock!"], ["", "/lock!", "/port"]];

    private readonly List<string> _file;
    private readonly string _fileRoot;

    public RandomRootPrune(int seed)
    {
        var random = new Random(seed);
        var chroot = OneIn(3) ? "" : "/prod";
        (Root, TypedChroot) = (chroot == "" ? "/" : chroot, OneIn(2) ? chroot : $"{chroot}/");
        (Tree, _file, _fileRoot) = ([Root], [Root, $"{chroot}/added"], OneIn(2) ? "/" : "/draft");
        foreach (var path in Enumerable.Range(0, random.Next(1, 8)).Select(i => $"{chroot}/app{i}"))
        {
            Tree.AddRange(Shapes[random.Next(Shapes.Length)].Select(suffix => path + suffix));
            if (Tree.Contains(path) && OneIn(4)) _file.Add(path);
        }
        string[] rare = ["--whole-tree", "--dry-run", "--json"];
        Flags =
        [
            "--data-only", "--overwrite", "--prune", "--yes", .. rare.Where(_ => OneIn(6)),
            .. _fileRoot == "/" && OneIn(2) ? [] : (string[])["--to", "/"],
        ];
        var deleted = Tree.Except(_file)
            .Where(path => !Tree.Any(other => other.EndsWith('!') && ZnodePath.IsWithin(other, path))).ToList();
        var isExact = TypedChroot == "/prod" && _fileRoot == "/";
        Outcome = isExact ? PruneOutcome.Silent : Expect(Root, Tree, _file, deleted);
        if (Outcome == PruneOutcome.Refused && Flags.Contains("--whole-tree")) Outcome = PruneOutcome.Warned;
        After = Outcome == PruneOutcome.Refused || Flags.Contains("--dry-run")
            ? Tree
            : Tree.Except(deleted).Union(_file);

        bool OneIn(int count) => random.Next(count) == 0;
    }

    public string Root { get; }

    /// <summary>The chroot in the connection string, which may end in a slash.</summary>
    public string TypedChroot { get; }

    public string[] Flags { get; }

    /// <summary>The absolute paths before the import, parents first.</summary>
    public List<string> Tree { get; }

    public IEnumerable<string> After { get; }

    public PruneOutcome Outcome { get; }

    /// <summary>Models the guard, for a command line to which it applies. All paths are absolute.</summary>
    public static PruneOutcome Expect(string root, List<string> tree, ICollection<string> file, List<string> deleted)
    {
        var lost = ChildrenOf(root).Except(file)
            .Where(top => deleted.Any(path => ZnodePath.IsWithin(path, top))).ToList();
        if (lost.Count == 0 || (root != "/" && lost.Count(top => ChildrenOf(top).Any()) < 2))
            return PruneOutcome.Silent;
        return lost.Count > ChildrenOf(root).Count(file.Contains) ? PruneOutcome.Refused : PruneOutcome.Warned;

        IEnumerable<string> ChildrenOf(string parent) =>
            tree.Where(path => path != parent && ZnodePath.Parent(path) == parent);
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(new
    {
        format = "zab-export",
        version = 1,
        root = _fileRoot,
        znodes = _file.Select(path => new { path = ZnodePath.Move(path, Root, _fileRoot), text = "" }),
    });
}
