namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Reports which children of a znode have changed. It lists them only at first and after a reconnect; in between, a
/// recursive watch names them. For one reader at a time.
/// </summary>
internal sealed class ChildWatch : IDisposable
{
    private const int MostExtraChanges = 10_000;

    private readonly Lock _lock = new();
    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly ZabClient _zab;
    private readonly string _path;
    private Dictionary<string, bool> _changes = [];
    private volatile bool _mustList = true;

    public ChildWatch(ZabClient zab, string path)
    {
        (_zab, _path) = (zab.Unordered, path);
        Listener = zab.Hub.Listen(path, recursive: true, OnEvent);
    }

    /// <summary>Wakes when there may be changes to read.</summary>
    public WatchListener Listener { get; }

    /// <summary>The children as of the last read.</summary>
    public IReadOnlySet<string> Names => _names;

    /// <summary>True if the parent did not exist at the last read.</summary>
    public bool IsMissing { get; private set; }

    /// <summary>Updates <see cref="Names"/>. After a failure, the watch can only be disposed.</summary>
    /// <returns>The children that may have been created, set or deleted since the last read.</returns>
    public async Task<IReadOnlyCollection<string>> ReadAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var changed = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            // The flag is read second, so that events from after a gap are never applied without a listing.
            var changes = TakeChanges();
            if (!_mustList)
            {
                foreach (var (name, exists) in changes)
                {
                    if (exists) _names.Add(name);
                    if (exists || _names.Remove(name)) changed.Add(name);
                }
                return changed;
            }
            changed.UnionWith(_names);
            await ListAsync(cancellationToken).ConfigureAwait(false);
            changed.UnionWith(_names);
        }
    }

    /// <summary>Makes the next read list the children.</summary>
    public void Invalidate() => _mustList = true;

    public void Dispose() => Listener.Dispose();

    private async Task ListAsync(CancellationToken cancellationToken)
    {
        _mustList = false;
        await _zab.AddWatchAsync(_path, AddWatchMode.PersistentRecursive, cancellationToken).ConfigureAwait(false);
        // Events from before the watch was set may have a gap after them.
        TakeChanges();
        var children = await _zab.TryReadAsync<ChildrenReply>(new GetChildren(_path), cancellationToken)
            .ConfigureAwait(false);
        IsMissing = children is null;
        _names.Clear();
        _names.UnionWith(children?.Names ?? []);
    }

    private Dictionary<string, bool> TakeChanges()
    {
        lock (_lock)
        {
            var changes = _changes;
            _changes = [];
            return changes;
        }
    }

    private void OnEvent(WatchEvent? fired)
    {
        if (fired is null)
        {
            if (_zab.State == ConnectionState.Disconnected) return;
            Invalidate();
        }
        else if (fired.Path == _path && fired.Type is WatchEventType.NodeCreated or WatchEventType.NodeDeleted)
        {
            Invalidate();
        }
        else if (fired.Type != WatchEventType.NodeChildrenChanged && fired.Path.LastIndexOf('/') == _path.Length)
        {
            Record(fired.Path[(_path.Length + 1)..], fired.Type != WatchEventType.NodeDeleted);
        }
        else
        {
            return;
        }
        // An ended session calls this before the constructor has returned.
        Listener?.Wake();
    }

    private void Record(string name, bool exists)
    {
        lock (_lock)
        {
            _changes[name] = exists;
            // A stalled reader must not make the changes pile up. A stale count does no harm.
            if (_changes.Count <= _names.Count + MostExtraChanges) return;
            Invalidate();
            _changes = [];
        }
    }
}
