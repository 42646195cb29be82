using System.Text;

namespace Akka.Zab.Client;

/// <summary>
/// The watches that a client has left with its server, so that it can leave them with the next one.
/// </summary>
internal sealed class ClientWatches
{
    // A ZooKeeper closes the connection at a request that is longer than its jute.maxbuffer, of 1 MiB by default.
    private const int MostBytes = 128 * 1024;
    private const int Kinds = 5;

    private readonly HashSet<string> _data = new(StringComparer.Ordinal);
    private readonly HashSet<string> _exist = new(StringComparer.Ordinal);
    private readonly HashSet<string> _children = new(StringComparer.Ordinal);
    private readonly HashSet<string> _persistent = new(StringComparer.Ordinal);
    private readonly HashSet<string> _recursive = new(StringComparer.Ordinal);

    /// <summary>A request that asked for a watch was answered.</summary>
    public void Answered(Request request, Reply reply)
    {
        if (WatchRules.SetBy(request, reply) is { } type)
            (reply is ErrorReply ? _exist : PathsOf(type)).Add(((ReadRequest)request).Path);
        else if (request is RemoveWatches remove && reply is DoneReply)
            Removed(remove.Path, remove.Type);
    }

    /// <summary>The watched paths, once for each of their watches.</summary>
    public IEnumerable<string> Paths => All().Select(static watch => watch.Path);

    public IEnumerable<(string Path, AddWatchMode Mode)> Persistent =>
        _persistent.Select(static path => (path, AddWatchMode.Persistent))
            .Concat(_recursive.Select(static path => (path, AddWatchMode.PersistentRecursive)));

    public bool Has(string path, WatchType type) => type switch
    {
        WatchType.Data => _data.Contains(path) || _exist.Contains(path),
        WatchType.Children or WatchType.Persistent or WatchType.PersistentRecursive => PathsOf(type).Contains(path),
        _ => Has(path, WatchType.Data) || _children.Contains(path) || _persistent.Contains(path)
            || _recursive.Contains(path),
    };

    /// <summary>True if one of the watches reports this event.</summary>
    public bool Covers(WatchEvent fired)
    {
        foreach (var type in WatchRules.Types)
        {
            if (!WatchRules.Triggers(fired.Type, type)) continue;
            if (type == WatchType.PersistentRecursive ? IsInSubtree(fired.Path) : Has(fired.Path, type)) return true;
        }
        return false;
    }

    public void Removed(string path, WatchType type)
    {
        if (type is WatchType.Any or WatchType.Children) _children.Remove(path);
        if (type is WatchType.Any or WatchType.Persistent) _persistent.Remove(path);
        if (type is WatchType.Any or WatchType.PersistentRecursive) _recursive.Remove(path);
        if (type is not (WatchType.Any or WatchType.Data)) return;
        _data.Remove(path);
        _exist.Remove(path);
    }

    /// <summary>A watch has fired: a one-shot one is gone.</summary>
    public void Fired(WatchEvent fired)
    {
        if (WatchRules.Triggers(fired.Type, WatchType.Data)) Removed(fired.Path, WatchType.Data);
        if (WatchRules.Triggers(fired.Type, WatchType.Children)) Removed(fired.Path, WatchType.Children);
    }

    /// <summary>
    /// The requests that leave them with another server, none if there are none. However many there are, none of these is
    /// longer than what every server takes.
    /// </summary>
    /// <param name="lastZxid">The last transaction that the client has seen.</param>
    public IReadOnlyList<SetWatches> ToRequests(long lastZxid)
    {
        var requests = new List<SetWatches>();
        var lists = new List<string>[Kinds];
        var bytes = 0;
        foreach (var (kind, path) in All())
        {
            var size = sizeof(int) + Encoding.UTF8.GetByteCount(path);
            if (bytes > 0 && bytes + size > MostBytes) Complete();
            (lists[kind] ??= []).Add(path);
            bytes += size;
        }
        if (bytes > 0) Complete();
        return requests;

        void Complete()
        {
            requests.Add(new SetWatches(lastZxid, lists[0] ?? [], lists[1] ?? [], lists[2] ?? [])
            {
                Persistent = lists[3] ?? [],
                Recursive = lists[4] ?? [],
            });
            lists = new List<string>[Kinds];
            bytes = 0;
        }
    }

    private HashSet<string> PathsOf(WatchType type) => type switch
    {
        WatchType.Data => _data,
        WatchType.Children => _children,
        WatchType.Persistent => _persistent,
        _ => _recursive,
    };

    private bool IsInSubtree(string path)
    {
        if (_recursive.Count == 0) return false;
        while (path.Length > 1 && !_recursive.Contains(path)) path = ZnodePath.Parent(path);
        return _recursive.Contains(path);
    }

    private IEnumerable<(int Kind, string Path)> All()
    {
        HashSet<string>[] kinds = [_data, _exist, _children, _persistent, _recursive];
        for (var kind = 0; kind < Kinds; kind++)
            foreach (var path in kinds[kind]) yield return (kind, path);
    }
}
