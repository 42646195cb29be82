namespace Akka.Zab.Client;

/// <summary>Selects the changes that <see cref="HistoryExtensions.ReadHistoryAsync"/> returns.</summary>
public sealed record HistoryOptions
{
    /// <summary>Whether to include the changes of all descendants.</summary>
    public bool Recursive { get; init; }

    /// <summary>Only changes after this point, which is exclusive; null for all that are retained.</summary>
    public HistoryPoint? Since { get; init; }

    /// <summary>Only changes up to this point, which is inclusive; null for the present.</summary>
    public HistoryPoint? Until { get; init; }

    /// <summary>The most changes to return, at least 1; null for all.</summary>
    public int? Limit { get; init; }
}
