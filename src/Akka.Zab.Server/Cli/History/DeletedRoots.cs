using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.History;

/// <summary>Picks the deletes whose undo is worth suggesting, from a listing that is newest first.</summary>
/// <param name="listed">The path of the listing.</param>
internal sealed class DeletedRoots(string listed)
{
    private const int MaxSuggestions = 3;

    private readonly Dictionary<(long Session, string Path), (HistoryChange Root, int Descendants)> _roots = [];

    /// <summary>
    /// The newest deletes of the listed znode itself and of znodes with descendants; those with the most descendants
    /// first.
    /// </summary>
    public IEnumerable<HistoryChange> Largest => _roots.Values
        .Where(root => root.Descendants > 0 || root.Root.Path == listed)
        .OrderByDescending(static root => (root.Descendants, root.Root.Zxid)).Take(MaxSuggestions)
        .Select(static root => root.Root);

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
        _roots.TryAdd((change.SessionId, change.Path), (change, 0));
    }
}
