namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A client's cached view of one wait queue. Its waiters share the cache, because listing the whole queue on every join
/// and wake-up would cost quadratic time and memory.
/// </summary>
/// <remarks>
/// No node can be created before an existing one. So a listing that contains a node also contains all that it will ever wait
/// for, and a node leaves the cache only when a server has shown it to be gone. Own nodes whose numbers follow a
/// listing without a gap leave no room for an unknown one, so readers among them need no new listing.
/// </remarks>
internal sealed class QueueCache : IDisposable
{
    // Listing a queue this short costs no more than probing its nodes.
    public const int ShortQueue = 32;

    // A probe costs about as much as this many names in a listing.
    private const int NamesPerProbe = 8;

    private readonly Lock _lock = new();
    private readonly ZabClient _zab;
    private readonly string _path;
    private readonly Func<string, WaitNode?> _parse;
    private NodesByKind _known = new([]);
    private QueueListing? _listed;
    private TaskCompletionSource<(Reply Reply, QueueListing? State)>? _nextListing;
    private int? _firstUnknown;
    private bool _isListing;
    private int _users;

    private QueueCache(ZabClient zab, string path, Func<string, WaitNode?> parse) => (_zab, _path, _parse) = (zab, path, parse);

    /// <summary>Returns the cache of a queue, which is kept until all its users have disposed of it.</summary>
    public static QueueCache Open(ZabClient zab, string path, Func<string, WaitNode?> parse)
    {
        var caches = zab.Session.Shared<Dictionary<string, QueueCache>>();
        lock (caches)
        {
            if (!caches.TryGetValue(path, out var cache)) caches.Add(path, cache = new QueueCache(zab, path, parse));
            cache._users++;
            return cache;
        }
    }

    /// <summary>Records a node that this client has created, for later waiters to wait for.</summary>
    public void Add(Turn created)
    {
        lock (_lock)
        {
            _known.Add(created.WaitNode);
            // An older node may belong to a deleted parent.
            if (created.WaitNode.Sequence == _firstUnknown && created.Zxid > _listed!.Stat.ChildrenZxid)
                _firstUnknown = unchecked(_firstUnknown + 1);
        }
    }

    /// <summary>Records that a node is gone.</summary>
    public void Remove(WaitNode node)
    {
        lock (_lock) _known.Remove(node);
    }

    /// <summary>Finds the node to wait for without a listing. Returns false if a listing is needed.</summary>
    /// <param name="mine">The waiter's node.</param>
    /// <param name="blocker">An earlier node, which may be gone by now; null if there is certainly none to wait for.</param>
    /// <param name="queueZxid">
    /// The zxid that created the listed parent. A reader's turn holds only there, because another repeats the numbers.
    /// </param>
    public bool TryFindBlocker(WaitNode mine, out WaitNode? blocker, out long? queueZxid)
    {
        lock (_lock)
        {
            (blocker, queueZxid) = (null, _listed?.Stat.CreatedZxid);
            var (count, isReader) = (_known.Count, mine.Kind == LockRules.Shared);
            if (count <= ShortQueue || _listed?.HasSortKeyReaders == true || mine.Kind == LockRules.Upgrading)
                return false;
            // Only a listing drops the readers that have left. One at each doubling keeps the total cost linear.
            if (isReader && count > 2 * (_listed?.Line.Count ?? 0)) return false;
            blocker = _known.BlockerOf(mine);
            if (blocker is not null) return true;
            // An upgrade overtakes readers with a later node, which only a new listing shows.
            return _known.CountBefore(LockRules.Upgradeable, mine) == 0
                && (_listed?.Has(mine) == true || (isReader && unchecked(_firstUnknown - mine.Sequence) > 0));
        }
    }

    /// <summary>Removes a node's blockers that are gone. Returns false instead if a listing is cheaper.</summary>
    public async Task<bool> TryPruneAsync(WaitNode mine, CancellationToken cancellationToken)
    {
        List<WaitNode>? earlier;
        lock (_lock) earlier = _known.Has(mine) ? _known.BlockersOf(mine, _known.Count / NamesPerProbe) : null;
        if (earlier is null) return false;
        var replies = await Task.WhenAll(earlier.Select(
            node => _zab.Unordered.CallAsync(new Exists(Paths.Child(_path, node.Name)), cancellationToken)))
                .ConfigureAwait(false);
        for (var i = 0; i < replies.Length; i++)
            if (replies[i] is ErrorReply { Error: ZabError.NoNode }) Remove(earlier[i]);
        return true;
    }

    /// <summary>Lists the queue with a request that is sent after this call. Concurrent callers share one request.</summary>
    public async Task<QueueListing> ListAsync(CancellationToken cancellationToken)
    {
        var (reply, state) = await NextListingAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        ZabClient.Expect<ChildrenReply>(reply, _path);
        return state!;
    }

    /// <summary>Lists the queue; null after an error, or if other waiters may make a listing unnecessary.</summary>
    public async Task<QueueListing?> ListIfUnsharedAsync() =>
        Volatile.Read(ref _users) == 1 ? (await NextListingAsync().ConfigureAwait(false)).State : null;

    public void Dispose()
    {
        var caches = _zab.Session.Shared<Dictionary<string, QueueCache>>();
        lock (caches)
            if (--_users == 0) caches.Remove(_path);
    }

    private Task<(Reply Reply, QueueListing? State)> NextListingAsync()
    {
        Task<(Reply Reply, QueueListing? State)> listing;
        bool isFirst;
        lock (_lock)
        {
            listing = (_nextListing ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
            (isFirst, _isListing) = (!_isListing, true);
        }
        if (isFirst) ListWhileWantedAsync().Forget();
        return listing;
    }

    private async Task ListWhileWantedAsync()
    {
        while (true)
        {
            TaskCompletionSource<(Reply, QueueListing?)>? callers;
            lock (_lock)
            {
                (callers, _nextListing) = (_nextListing, null);
                _isListing = callers is not null;
            }
            if (callers is null) return;
            var reply = await _zab.Unordered.CallAsync(new GetChildren(_path), CancellationToken.None)
                .ConfigureAwait(false);
            callers.SetResult((reply, reply is ChildrenReply children ? Replace(children) : null));
        }
    }

    private QueueListing Replace(ChildrenReply children)
    {
        var state = new QueueListing(WaitingLine.Order(children.Names, _parse), children.Stat);
        lock (_lock)
        {
            _listed = state;
            _known = new(state.Line);
            _firstUnknown = state.Line is [.., var last] ? unchecked(last.Sequence + 1) : null;
        }
        return state;
    }
}
