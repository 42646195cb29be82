using System.Globalization;
using Akka.Zab.Client;

namespace Akka.Zab.Tree;

/// <summary>ZooKeeper's rules for paths.</summary>
internal static class PathRules
{
    public const string Root = "/";
    public const string ZooKeeper = "/zookeeper";
    public const string Quota = "/zookeeper/quota";
    public const string Config = "/zookeeper/config";

    /// <summary>Whether a znode may have this path.</summary>
    public static bool IsValid(ReadOnlySpan<char> path) => PathSyntax.Check(path) == PathFault.None;

    /// <summary>The znodes that always exist and that nobody may delete.</summary>
    public static bool IsReserved(string path) => path is Root or ZooKeeper or Quota or Config;

    /// <summary>The path up to its last slash; "" stands for the root. The path must have a slash.</summary>
    public static ReadOnlySpan<char> ParentOf(ReadOnlySpan<char> path) => path[..path.LastIndexOf('/')];

    /// <summary>
    /// The path with the counter of a sequential znode: ten characters with leading zeros, the sign included.
    /// </summary>
    public static string WithCounter(string path, int counter) =>
        counter >= 0
            ? string.Create(CultureInfo.InvariantCulture, $"{path}{counter:D10}")
            : string.Create(CultureInfo.InvariantCulture, $"{path}-{-(long)counter:D9}");
}
