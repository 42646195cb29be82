namespace Akka.Zab;

/// <summary>Resolves symbolic links. .NET's own method misreads a relative link in a linked folder.</summary>
internal static class RealPath
{
    /// <summary>Linux's limit, which also ends a loop of links.</summary>
    private const int MaxLinks = 40;

    /// <summary>Returns the absolute path without links. Its target need not exist.</summary>
    public static string Of(string path) => Resolve(Path.GetFullPath(path), 0);

    /// <summary>
    /// Returns the file beside which SQLite keeps a database's write-ahead log: the target if the path is a link,
    /// except on Windows, and otherwise the path itself.
    /// </summary>
    public static string OfDatabase(string path) =>
        OperatingSystem.IsWindows() || new FileInfo(path).LinkTarget is null ? path : Of(path);

    private static string Resolve(string path, int links)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (Path.GetDirectoryName(path) is not { } parent || links == MaxLinks) return path;
        parent = Resolve(parent, links);
        var entry = new DirectoryInfo(Path.Combine(parent, Path.GetFileName(path)));
        return entry.LinkTarget is { } target ? Resolve(Path.Combine(parent, target), links + 1) : entry.FullName;
    }
}
