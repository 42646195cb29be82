namespace Akka.Zab.Pages.Znodes;

/// <summary>Keeps the rows of the expanded znodes up to date, at a bounded cost.</summary>
/// <param name="open">The paths of the expanded znodes.</param>
internal sealed class ExpandedRows(IReadOnlySet<string> open)
{
    /// <summary>The most rows that updates list, on average. A longer list skips updates.</summary>
    public const int RowsPerUpdate = 20_000;

    private (long, long, int)?[] _versions = [];
    private int _updatesToSkip;

    /// <summary>Lists the rows.</summary>
    public List<TreeRow> Read(ITreeListing tree)
    {
        var rows = TreeRow.All(tree, open);
        (_versions, _updatesToSkip) = (VersionsIn(tree), (rows.Count - 1) / RowsPerUpdate);
        return rows;
    }

    /// <summary>Lists the rows if they have changed and an update is due; otherwise returns null.</summary>
    public List<TreeRow>? Update(ITreeListing tree)
    {
        if (_updatesToSkip == 0) return VersionsIn(tree).SequenceEqual(_versions) ? null : Read(tree);
        _updatesToSkip--;
        return null;
    }

    private (long, long, int)?[] VersionsIn(ITreeListing tree) =>
    [
        .. open.Select(tree.StatOf).Select(static stat =>
            stat is { } known ? (known.CreatedZxid, known.ChildrenZxid, known.AclVersion) : ((long, long, int)?)null),
    ];
}
