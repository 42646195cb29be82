namespace Akka.Zab.Client.Subtrees;

/// <summary>The choices of a <see cref="SubtreeImport"/>.</summary>
/// <param name="To">The new path of the root; null for its original path.</param>
/// <param name="Overwrite">False to make a difference a conflict.</param>
internal sealed record ImportOptions(string? To = null, bool Overwrite = false)
{
    /// <summary>True to ignore the ACLs of the export.</summary>
    public bool DataOnly { get; init; }

    /// <summary>True to delete the znodes that the export lacks.</summary>
    public bool Prune { get; init; }

    /// <summary>True to keep the values that are replaced or deleted in the plan.</summary>
    public bool KeepsOldValues { get; init; }

    /// <summary>The servers' <c>acl.inherit</c>; null if it is unknown.</summary>
    public bool? ServersInherit { get; init; }
}
