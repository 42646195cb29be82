using System.Buffers;

namespace Akka.Zab.Client;

/// <summary>The rule that a path violates. If it violates several, the first in this order is reported.</summary>
internal enum PathFault
{
    None,
    Empty,
    NotAbsolute,
    DoubleSlash,
    TrailingSlash,
    RelativeName,
    IllegalCharacter,
}

/// <summary>ZooKeeper's syntax of znode paths, shared by the client and the server.</summary>
internal static class PathSyntax
{
    // Control characters, surrogates, the private use area, and the specials at the end of the plane.
    private static readonly SearchValues<char> Illegal = SearchValues.Create(
    [
        .. Range('\u0000', '\u001F'), .. Range('\u007F', '\u009F'), .. Range('\uD800', '\uF8FF'),
        .. Range('\uFFF0', '\uFFFF'),
    ]);

    /// <summary>Checks a path without allocating, because the leader does so for every create.</summary>
    /// <param name="path">The path.</param>
    /// <param name="isSequential">True if a counter will be appended, which completes the last name.</param>
    public static PathFault Check(ReadOnlySpan<char> path, bool isSequential = false)
    {
        if (path.IsEmpty) return PathFault.Empty;
        if (path[0] != '/') return PathFault.NotAbsolute;
        if (path.Length == 1) return PathFault.None;

        var hasRelativeName = false;
        var rest = path[1..];
        for (int slash; (slash = rest.IndexOf('/')) >= 0; rest = rest[(slash + 1)..])
        {
            if (slash == 0) return PathFault.DoubleSlash;
            hasRelativeName |= IsRelative(rest[..slash]);
        }
        if (rest.IsEmpty && !isSequential) return PathFault.TrailingSlash;
        if (hasRelativeName || (!isSequential && IsRelative(rest))) return PathFault.RelativeName;
        return path.ContainsAny(Illegal) ? PathFault.IllegalCharacter : PathFault.None;
    }

    /// <summary>Returns the error message for a path that <see cref="Check"/> rejects; null for a valid one.</summary>
    public static string? Describe(string path, bool isSequential = false) => Check(path, isSequential) switch
    {
        PathFault.Empty => "The path is empty.",
        PathFault.NotAbsolute => $"A path must begin with a slash, as in /{path}.",
        PathFault.DoubleSlash => "A path must not contain two slashes in a row.",
        PathFault.TrailingSlash => "A path must not end with a slash.",
        PathFault.RelativeName => "A path must not contain the names . or ..",
        PathFault.IllegalCharacter => DescribeCharacter(path, path.AsSpan().IndexOfAny(Illegal)),
        _ => null,
    };

    private static string DescribeCharacter(string path, int index) => char.IsSurrogatePair(path, index)
        ? $"A path must not contain the character {path.AsSpan(index, 2)} (U+{char.ConvertToUtf32(path, index):X}), "
            + "nor any other above U+FFFF, such as most emoji."
        : $"A path must not contain the character U+{(int)path[index]:X4}.";

    private static bool IsRelative(ReadOnlySpan<char> name) => name is "." or "..";

    private static IEnumerable<char> Range(char first, char last) =>
        Enumerable.Range(first, last - first + 1).Select(static c => (char)c);
}
