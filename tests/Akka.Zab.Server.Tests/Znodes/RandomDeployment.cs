using System.Text;
using System.Text.Json;
using Akka.Zab.Client;
using Model = System.Collections.Generic.SortedDictionary<string, (string Data, string Acl)>;

namespace Akka.Zab.Server.Tests.Znodes;

/// <summary>A subtree, a file and a command line for <c>zab import</c>, which a seed determines.</summary>
internal sealed class RandomDeployment
{
    public const string Open = "world:anyone:rwcda";

    private static readonly string Alice = $"digest:{DigestHash.IdOf("alice:secret"u8)}";

    private readonly Random _random;
    private readonly string[] _acls;
    private readonly int _maxBytes;

    public RandomDeployment(int seed)
    {
        _random = new Random(seed);
        (Team, User) = ($"/team{seed}", OneOf("super", "alice", "alice", null));
        // The importer may read everything, because an unreadable znode prevents all deletions.
        _acls = ["world:anyone:ra", User is null ? Open : $"{Alice}:rwcda", User is null ? Open : $"{Alice}:ra"];
        _maxBytes = OneOf(0, 900);
        Before = OneIn(10) ? new(StringComparer.Ordinal) : DrawTree(readOnlyOneIn: 12);
        File = DrawTree(readOnlyOneIn: 3);
        foreach (var path in File.Keys.Intersect(Before.Keys).Where(_ => OneIn(3)).ToList()) File[path] = Before[path];
        Ephemeral = Before.Count > 0 && OneIn(5) ? $"{OneOf([.. Before.Keys])}/holder" : null;
        Chroot = OneOf("", Team, Root);
        var target = Chroot == Root ? "/" : Root[Chroot.Length..];
        FileRoot = OneOf(target, target, "/draft", "/");
        string[] rare = ["--data-only", "--values", "--json"], usual = ["--overwrite", "--prune", "--yes"];
        Flags =
        [
            .. rare.Where(_ => OneIn(4)), .. usual.Where(_ => !OneIn(12)),
            .. FileRoot == target ? [] : (string[])["--to", target],
            .. User is null ? [] : (string[])["--auth", $"{User}:secret"],
        ];
        TypedChroot = seed % 2 == 0 ? Chroot : $"{Chroot}/";
        if (Chroot != Root || (TypedChroot == Chroot && FileRoot == target)) return;
        var deleted = Before.Keys.Except(Apply(Before, prunes: true).Keys);
        if (RandomRootPrune.Expect(Root, [.. Before.Keys], File.Keys, [.. deleted]) == PruneOutcome.Refused)
            Flags = [.. Flags, "--whole-tree"];
    }

    /// <summary>The parent of the subtree, which also has other children.</summary>
    public string Team { get; }

    public string Root => $"{Team}/app";

    public string? User { get; }

    public string Chroot { get; }

    /// <summary>The chroot in the connection string, which may end in a slash.</summary>
    public string TypedChroot { get; }

    public string[] Flags { get; }

    /// <summary>The subtree by absolute path, without <see cref="Ephemeral"/>.</summary>
    public Model Before { get; }

    public string? Ephemeral { get; }

    /// <summary>The file's znodes, by their absolute paths in the destination.</summary>
    public Model File { get; }

    private string FileRoot { get; }

    public bool Has(string flag) => Flags.Contains(flag);

    public bool OneIn(int count) => _random.Next(count) == 0;

    public T OneOf<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(new
    {
        format = "zab-export",
        version = 1,
        root = FileRoot,
        znodes = File.Select(pair => new
        {
            path = ZnodePath.Move(pair.Key, Root, FileRoot),
            type = "persistent",
            text = pair.Value.Data,
            acl = (string[])[pair.Value.Acl],
        }),
    });

    /// <summary>Returns what a complete import makes of a tree.</summary>
    public Model Apply(Model tree, bool prunes)
    {
        var result = new Model(tree, StringComparer.Ordinal);
        foreach (var path in tree.Keys.Where(path => prunes && ZnodePath.IsWithin(path, Root)))
            if (Ephemeral is null || !ZnodePath.IsWithin(Ephemeral, path)) result.Remove(path);
        foreach (var (path, (data, acl)) in File)
            result[path] = (data, Has("--data-only") ? tree.GetValueOrDefault(path).Acl ?? Open : acl);
        return result;
    }

    /// <summary>Returns the tightest hard limits of a path that all of these trees fit.</summary>
    public static byte[] LimitsFor(string path, params Model[] trees)
    {
        var parts = trees.Select(tree => tree.Where(pair => ZnodePath.IsWithin(pair.Key, path)).ToList()).ToList();
        return Encoding.UTF8.GetBytes($"countHardLimit={parts.Max(static part => part.Count)};"
            + $"byteHardLimit={parts.Max(static part => part.Sum(static pair => pair.Value.Data.Length))}");
    }

    private Model DrawTree(int readOnlyOneIn)
    {
        var tree = new Model(StringComparer.Ordinal);
        for (var left = _random.Next(1, _maxBytes == 0 ? 5 : 10); left > 0; left--)
        {
            var path = tree.Count == 0 ? Root : $"{OneOf([.. tree.Keys])}/{OneOf("a", "b", "a-b", "n0000000007")}";
            var acl = OneIn(readOnlyOneIn) ? "world:anyone:r" : OneIn(3) ? OneOf(_acls) : Open;
            tree[path] = ($"{_random.Next()}".PadRight(_random.Next(_maxBytes), '.'), acl);
        }
        return tree;
    }
}
