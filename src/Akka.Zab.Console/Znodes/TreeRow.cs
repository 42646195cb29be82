using Akka.Zab.Pages.Frame;

namespace Akka.Zab.Pages.Znodes;

/// <summary>The rows of the tree view.</summary>
/// <param name="All">The rows, without their numbers of children.</param>
/// <param name="Past">The past tree that has those numbers; null for the present.</param>
/// <param name="IsListing">True while rows are still missing.</param>
/// <param name="Then">The time or zxid that the rows are from; null for the present.</param>
internal sealed record TreeRows(List<TreeRow> All, ITreeListing? Past, bool IsListing, string? Then);

/// <summary>A row of the tree view.</summary>
/// <param name="Parent">The parent's path; empty for the root.</param>
/// <param name="Name">The znode's name.</param>
/// <param name="Depth">The depth; 0 for the root.</param>
internal readonly record struct TreeRow(string Parent, string Name, int Depth)
{
    /// <summary>How long a search waits for the next key, because it can walk the whole tree.</summary>
    public static readonly TimeSpan TypingPause = TimeSpan.FromMilliseconds(300);

    /// <summary>The number of children, for a row that is shown; null if the znode is not readable.</summary>
    public int? ChildCount { get; init; }

    public string Path => Parent.Length == 0 ? "/" : Parent == "/" ? $"/{Name}" : $"{Parent}/{Name}";

    /// <summary>Returns the unindented row of a znode other than the root.</summary>
    public static TreeRow Of(string path) => new(path[..Math.Max(1, path.LastIndexOf('/'))], path[(path.LastIndexOf('/') + 1)..], 0);

    /// <summary>True if the name contains the text, or if the text starts with a slash and the path starts with it.</summary>
    public bool Matches(string text) =>
        text[0] == '/'
            ? Path.StartsWith(text, StringComparison.OrdinalIgnoreCase)
            : Name.Contains(text, StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the index of a znode's row, or -1. It builds no paths, since there can be many rows.</summary>
    public static int IndexOf(List<TreeRow> rows, string path)
    {
        if (!path.StartsWith('/')) return -1;
        var wanted = path == "/" ? new TreeRow("", "/", 0) : Of(path);
        return rows.FindIndex(row => row.Name == wanted.Name && row.Parent == wanted.Parent);
    }

    /// <summary>
    /// Returns the index of a znode's row. For a missing one, that of its next sibling, its last sibling, or the row
    /// that stands for its parent. Returns -1 if there is none of these.
    /// </summary>
    public static int Nearest(List<TreeRow> rows, string path)
    {
        var index = IndexOf(rows, path);
        if (index >= 0 || path is not ['/', _, ..]) return index;
        var (parent, name, _) = Of(path);
        index = rows.FindIndex(row => row.Parent == parent && string.CompareOrdinal(row.Name, name) > 0);
        if (index < 0) index = rows.FindLastIndex(row => row.Parent == parent);
        return index >= 0 ? index : Nearest(rows, parent);
    }

    /// <summary>Lists the visible rows.</summary>
    /// <param name="tree">The tree.</param>
    /// <param name="open">The paths of the expanded znodes.</param>
    public static List<TreeRow> All(ITreeListing tree, IReadOnlySet<string> open)
    {
        var rows = new List<TreeRow> { new("", "/", 0) };
        if (open.Contains("/")) AddChildren(tree, open, "/", 1, rows);
        return rows;
    }

    private static void AddChildren(
        ITreeListing tree, IReadOnlySet<string> open, string parent, int depth, List<TreeRow> rows)
    {
        // Comparing names avoids building a path for each of many collapsed children.
        var within = parent == "/" ? "/" : $"{parent}/";
        var opened = open.Where(path => path.Length > within.Length && path.StartsWith(within, StringComparison.Ordinal))
            .Select(path => path[within.Length..]).Where(static name => !name.Contains('/')).ToHashSet(StringComparer.Ordinal);
        foreach (var name in tree.NamesIn(parent))
        {
            var row = new TreeRow(parent, name, depth);
            rows.Add(row);
            if (opened.Contains(name)) AddChildren(tree, open, row.Path, depth + 1, rows);
        }
    }

    /// <summary>Finds the znodes that match the text.</summary>
    /// <param name="tree">The tree.</param>
    /// <param name="text">The search text, compared without regard to case.</param>
    /// <param name="limit">The maximum number of results.</param>
    public static List<TreeRow> Find(VisibleTree tree, string text, int limit)
    {
        var found = new List<TreeRow>();
        var waiting = new Queue<string>(["/"]);
        while (found.Count < limit && waiting.TryDequeue(out var parent))
        {
            foreach (var name in tree.NamesIn(parent))
            {
                var row = new TreeRow(parent, name, 0);
                if (row.Matches(text)) found.Add(row);
                if (found.Count == limit) break;
                if (tree.StatOf(row.Path) is { ChildCount: > 0 }) waiting.Enqueue(row.Path);
            }
        }
        return found;
    }

    /// <summary>Lists a path's ancestors, starting with the root.</summary>
    public static IEnumerable<string> Above(string path)
    {
        if (path == "/") yield break;
        yield return "/";
        for (var slash = path.IndexOf('/', 1); slash > 0; slash = path.IndexOf('/', slash + 1)) yield return path[..slash];
    }
}
