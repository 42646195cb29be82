namespace Akka.Zab.Client;

/// <summary>Path arithmetic. All arguments are valid absolute paths.</summary>
internal static class ZnodePath
{
    /// <summary>The ensemble's own subtree, which is neither exported nor imported.</summary>
    public const string Reserved = "/zookeeper";

    /// <summary>The quota of a znode is stored below this path, followed by its own.</summary>
    public const string Quotas = "/zookeeper/quota";

    public static string Parent(string path) => path[..Math.Max(1, path.LastIndexOf('/'))];

    /// <summary>Returns the ancestors of a path, nearest first.</summary>
    public static IEnumerable<string> Ancestors(string path)
    {
        while (path != "/") yield return path = Parent(path);
    }

    public static string Child(string path, string name) => path == "/" ? path + name : $"{path}/{name}";

    /// <summary>True if the path is the root or one of its descendants.</summary>
    public static bool IsWithin(string path, string root) =>
        root == "/" || (path.StartsWith(root, StringComparison.Ordinal) && (path.Length == root.Length || path[root.Length] == '/'));

    /// <summary>True if the path is in the ensemble's own subtree, which a client with a chroot cannot see.</summary>
    public static bool IsReserved(string path, ZabClient client) => client.ChrootPath is null && IsWithin(path, Reserved);

    /// <summary>Returns the path that a znode gets when its subtree moves from one root to another.</summary>
    public static string Move(string path, string from, string to) =>
        path == from ? to : Child(to, path[(from == "/" ? 1 : from.Length + 1)..]);

    /// <summary>Orders paths depth first, so that a znode's descendants directly follow it.</summary>
    public static int Compare(string left, string right)
    {
        var common = left.AsSpan().CommonPrefixLength(right);
        return Rank(left) - Rank(right);

        int Rank(string path) => common == path.Length ? -1 : path[common] == '/' ? 0 : path[common];
    }

    /// <summary>Rejects an invalid path.</summary>
    /// <exception cref="BadArgumentsException">The path is invalid.</exception>
    public static void Check(string path)
    {
        if (PathSyntax.Describe(path) is { } fault) throw ZabException.For(ZabError.BadArguments, path).Because(fault);
    }

    public static ZabException ReservedError(string path) => ZabException.For(ZabError.BadArguments, path)
        .Because($"{Reserved} belongs to the ensemble, and is neither exported nor imported.");
}
