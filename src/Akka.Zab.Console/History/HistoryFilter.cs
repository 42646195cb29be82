namespace Akka.Zab.Pages.History;

/// <summary>What the URL of the History page selects in both of its views.</summary>
/// <param name="Root">The root of the subtree.</param>
/// <param name="Find">The text that a path must contain, as it was typed.</param>
/// <param name="WithQueues">True to list the entries of queues and locks too.</param>
public sealed record HistoryFilter(string Root = "/", string Find = "", bool WithQueues = false)
{
    /// <summary>The text that a path must contain.</summary>
    public string Wanted => Find.Trim();

    /// <summary>True if <see cref="Root"/> comes from the text, and so ends when that is edited.</summary>
    public bool IsNarrowedByText => Root != "/" && Wanted.TrimEnd('/') == Root;
}
