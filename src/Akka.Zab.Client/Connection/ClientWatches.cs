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
        switch (request)
        {
            case GetData { Watch: true } read when reply is DataReply:
                _data.Add(read.Path);
                break;
            case Exists { Watch: true } read when reply is StatReply:
                _data.Add(read.Path);
                break;
            case Exists { Watch: true } read when reply is ErrorReply { Error: ZabError.NoNode }:
                _exist.Add(read.Path);
                break;
            case GetChildren { Watch: true } read when reply is ChildrenReply:
                _children.Add(read.Path);
                break;
            case AddWatch { Mode: AddWatchMode.Persistent } add when reply is DoneReply:
                _persistent.Add(add.Path);
                break;
            case AddWatch { Mode: AddWatchMode.PersistentRecursive } add when reply is DoneReply:
                _recursive.Add(add.Path);
                break;
            case ResumeWatch { Mode: AddWatchMode.Persistent } resume when reply is DoneReply:
                _persistent.Add(resume.Path);
                break;
            case ResumeWatch { Mode: AddWatchMode.PersistentRecursive } resume when reply is DoneReply:
                _recursive.Add(resume.Path);
                break;
            case RemoveWatches remove when reply is DoneReply:
                Removed(remove.Path, remove.Type);
                break;
        }
    }

    /// <summary>The watched paths, once for each of their watches.</summary>
    public IEnumerable<string> Paths => All().Select(static watch => watch.Path);

    public bool Has(string path, WatchType type) => type switch
    {
        WatchType.Data => _data.Contains(path) || _exist.Contains(path),
        WatchType.Children => _children.Contains(path),
        WatchType.Persistent => _persistent.Contains(path),
        WatchType.PersistentRecursive => _recursive.Contains(path),
        _ => Has(path, WatchType.Data) || _children.Contains(path) || _persistent.Contains(path)
            || _recursive.Contains(path),
    };

    /// <summary>True if one of the watches reports this event.</summary>
    public bool Covers(WatchEvent fired)
    {
        var (type, path, _) = fired;
        if (_persistent.Contains(path)) return true;
        if (type == WatchEventType.NodeChildrenChanged) return _children.Contains(path);
        if (Has(path, WatchType.Data) || (type == WatchEventType.NodeDeleted && _children.Contains(path))) return true;
        if (_recursive.Count == 0) return false;
        while (path.Length > 1 && !_recursive.Contains(path)) path = ZnodePath.Parent(path);
        return _recursive.Contains(path);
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
        switch (fired.Type)
        {
            case WatchEventType.NodeCreated:
            case WatchEventType.NodeDataChanged:
                _data.Remove(fired.Path);
                _exist.Remove(fired.Path);
                break;
            case WatchEventType.NodeDeleted:
                _data.Remove(fired.Path);
                _exist.Remove(fired.Path);
                _children.Remove(fired.Path);
                break;
            case WatchEventType.NodeChildrenChanged:
                _children.Remove(fired.Path);
                break;
        }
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

    private IEnumerable<(int Kind, string Path)> All()
    {
        HashSet<string>[] kinds = [_data, _exist, _children, _persistent, _recursive];
        for (var kind = 0; kind < Kinds; kind++)
            foreach (var path in kinds[kind]) yield return (kind, path);
    }
}
