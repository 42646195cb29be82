using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Server.Cli.History;

/// <summary>
/// A recursive delete, which is one transaction for each znode. It is recognised as consecutive deletes of one session within a
/// subtree that end with the subtree's root.
/// </summary>
/// <param name="Last">The delete of the root.</param>
/// <param name="First">The earliest delete.</param>
/// <param name="Count">The number of deleted znodes.</param>
internal sealed record SubtreeDeletion(HistoryChange Last, HistoryChange First, int Count)
{
    /// <summary>A longer pause separates two deletions by the same session.</summary>
    static readonly TimeSpan _maxPause = TimeSpan.FromSeconds(30);

    /// <summary>The command that restores the whole subtree.</summary>
    public string UndoCommand => $"zab undo {TerminalText.ShellWord(Last.Path)} --to {HistoryPrint.Zxid(First.Zxid - 1)}";

    /// <summary>Finds the deletion that ended with a transaction; null if that did not delete the znode.</summary>
    public static Task<SubtreeDeletion?> FindAsync(ZabClient client, string path, long zxid, CancellationToken stop) => FindAsync(
        HistoryPrint.WithProgressAsync(client.ReadHistoryAsync(path, new HistoryOptions { Recursive = true, Until = HistoryPoint.FromZxid(zxid) }, stop)), path, zxid);

    /// <summary>Finds a deletion in the changes of its subtree, which are newest first.</summary>
    public static async Task<SubtreeDeletion?> FindAsync(IAsyncEnumerable<HistoryChange> changes, string path, long zxid)
    {
        SubtreeDeletion? found = null;
        try
        {
            await foreach (var change in changes)
            {
                if (found is null)
                {
                    if (change.Zxid != zxid) break;
                    if (change.Path == path && change.Operation == HistoryOperation.Delete) found = new(change, change, 1);
                }
                else if (found.First.Time - change.Time > _maxPause || (change.Path == path && change.Operation == HistoryOperation.Create))
                {
                    break;
                }
                else if (change.SessionId == found.Last.SessionId)
                {
                    if (change.Operation != HistoryOperation.Delete) break;
                    found = found with { First = change, Count = found.Count + 1 };
                }
            }
        }
        catch (HistoryUnavailableException e) when (e.Reason == HistoryUnavailableReason.Gap)
        {
            // The deletes after the gap are all that this server can undo.
        }
        return found;
    }

    public override string ToString() =>
        $"{TerminalText.Escape(Last.Path)} was deleted{(Count > 1 ? $" with {HistoryPrint.Count(Count - 1, "descendant")}" : "")} "
        + $"at {HistoryPrint.Time(Last.Time)} by {(Last.Identities.Count > 0 ? HistoryPrint.Identities(Last) : $"session 0x{Last.SessionId:x}")}"
        + $"{(Last.Address is { } address ? $" from {TerminalText.Escape(address)}" : "")}.";
}

/// <summary>Picks, from a listing that is newest first, the deletes that are worth a suggestion of how to undo them.</summary>
/// <param name="listed">The path of the listing.</param>
internal sealed class DeletedRoots(string listed)
{
    const int MaxSuggestions = 3;

    readonly Dictionary<(long Session, string Path), (HistoryChange Root, int Descendants)> _roots = [];

    /// <summary>The newest deletes of the listed znode itself and of znodes with descendants; those with the most descendants first.</summary>
    public IEnumerable<HistoryChange> Largest => _roots.Values.Where(root => root.Descendants > 0 || root.Root.Path == listed)
        .OrderByDescending(static root => (root.Descendants, root.Root.Zxid)).Take(MaxSuggestions).Select(static root => root.Root);

    public void Add(HistoryChange change)
    {
        if (change.Operation != HistoryOperation.Delete) return;
        for (var path = change.Path; path != "/";)
        {
            path = ZnodePath.Parent(path);
            if (!_roots.TryGetValue((change.SessionId, path), out var known)) continue;
            _roots[(change.SessionId, path)] = (known.Root, known.Descendants + 1);
            return;
        }
        if (!change.Path.EndsWith(SequenceCounters.Placeholder, StringComparison.Ordinal)) _roots.TryAdd((change.SessionId, change.Path), (change, 0));
    }
}
