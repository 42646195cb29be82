namespace Akka.Zab.Client.Recipes;

/// <summary>The result of a wait that ended with the waiter's turn.</summary>
/// <param name="WaitNode">The waiter's lock node.</param>
/// <param name="Zxid">The transaction that created it.</param>
/// <param name="Listing">The listing that showed its turn; null if the <see cref="QueueCache"/> did.</param>
internal sealed record Turn(WaitNode WaitNode, long Zxid, QueueListing? Listing = null)
{
    /// <summary>The stat of the queue's znode at the turn; known only with a listing, or for a lock.</summary>
    public Stat Queue { get; init; }

    /// <summary>
    /// A lock's fencing token. An upgrade overtakes older nodes, and writes the queue's znode. From then on, the token
    /// is the zxid of the queue's latest change, which is later than every earlier holder's.
    /// </summary>
    public long Token => Queue.Version == 0 ? Zxid : Queue.ChildrenZxid;
}

/// <summary>
/// A wait queue of lock nodes. Each waiter watches only one node that it waits for, so a release wakes one waiter and not the
/// whole herd.
/// </summary>
/// <param name="zab">The client.</param>
/// <param name="path">The parent of the nodes; a container, created when needed.</param>
/// <param name="parse">Recognises the nodes among its children; null for <see cref="WaitNode.Parse"/>.</param>
internal sealed class WaitingLine(ZabClient zab, string path, Func<string, WaitNode?>? parse = null)
{
    // An outage ends a wait like the caller's other calls. Creating and deleting a node must not stop halfway.
    private readonly ZabClient _caller = zab ?? throw new ArgumentNullException(nameof(zab));
    private readonly ZabClient _zab = zab.Persistent;
    private readonly Func<string, WaitNode?> _parse = parse ?? WaitNode.Parse;

    private enum Outcome
    {
        Turn,
        TimedOut,
        SortedWrong,
    }

    public string Path => path;

    /// <summary>True for the queue of a mutex or a shared lock, whose holds take <see cref="Turn.Token"/>.</summary>
    public bool IsLock { get; init; }

    /// <summary>The lock nodes among these names, in order.</summary>
    public static List<WaitNode> Order(IEnumerable<string> names, Func<string, WaitNode?>? parse = null)
    {
        var line = names.Select(parse ?? WaitNode.Parse).OfType<WaitNode>().ToList();
        line.Sort(WaitNode.BySequence);
        return line;
    }

    public string PathOf(WaitNode node) => Paths.Child(path, node.Name);

    /// <summary>Acquires an exclusive lock; null if another client holds it after the timeout.</summary>
    public async Task<Hold?> HoldAsync(string marker, byte[] data, Deadline deadline) =>
        await AcquireAsync(LockRules.Exclusive, marker, data, deadline).ConfigureAwait(false) is { } turn
            ? new Hold(_zab, PathOf(turn.WaitNode), IsLock ? turn.Token : turn.Zxid)
            : null;

    /// <summary>Joins the queue and waits for the turn. No node is left behind unless it returns one.</summary>
    /// <param name="kind">The kind of the node.</param>
    /// <param name="marker">The marker for Curator; null for none.</param>
    /// <param name="data">The node's data; empty for the client's signature.</param>
    /// <param name="deadline">Ends the wait.</param>
    /// <returns>Null if another node was still in the way after the timeout.</returns>
    /// <exception cref="NoNodeException">Somebody has deleted the node.</exception>
    public async Task<Turn?> AcquireAsync(string kind, string? marker, byte[] data, Deadline deadline)
    {
        using var cache = QueueCache.Open(_zab, path, _parse);
        int? sortKey = null;
        var early = new EarlyListing(cache, deadline);
        var mine = await JoinAsync(kind, NodeTags.Lock(marker, sortKey), data, deadline.Token, early: early)
            .ConfigureAwait(false);
        try
        {
            while (true)
            {
                var (outcome, listing, queue) = await WaitAsync(
                    cache, mine, marker is not null, sortKey, deadline, early).ConfigureAwait(false);
                if (outcome == Outcome.Turn) return mine with { Listing = listing, Queue = queue };
                var replaced = mine.WaitNode;
                if (outcome == Outcome.SortedWrong)
                {
                    // The old node goes afterwards: an empty parent could be deleted, and its counter would start again.
                    sortKey = unchecked(listing!.Line[^1].Sequence + 1);
                    mine = await JoinAsync(kind, NodeTags.Lock(marker, sortKey), data, deadline.Token).ConfigureAwait(false);
                }
                await deadline.FinishAsync(LeaveAsync(replaced)).ConfigureAwait(false);
                if (outcome == Outcome.TimedOut) return null;
            }
        }
        catch
        {
            _zab.Session.CleanUp(LeaveAsync(mine.WaitNode));
            throw;
        }
    }

    /// <summary>Waits for the turn of a node, which stays in the queue whatever happens. Returns null after the timeout.</summary>
    public async Task<Turn?> WaitAsync(Turn mine, Deadline deadline)
    {
        using var cache = QueueCache.Open(_zab, path, _parse);
        var (outcome, listing, queue) = await WaitAsync(cache, mine, hasMarker: false, null, deadline)
            .ConfigureAwait(false);
        return outcome == Outcome.Turn ? mine with { Listing = listing, Queue = queue } : null;
    }

    /// <summary>
    /// Creates a node. After a lost connection it is found again by the id in its name; after a cancellation it is deleted.
    /// </summary>
    public async Task<Turn> JoinAsync(
        string kind, string tag, byte[] data, CancellationToken cancellation, string? id = null,
        EarlyListing? early = null)
    {
        cancellation.ThrowIfCancellationRequested();
        var stem = $"{kind}-{id ?? Guid.NewGuid().ToString("N")}-{tag}";
        // Operators want to know who waits there.
        return await OwnedZnode.CreateAsync(
            _caller, path, () => CreateAsync(stem, data.Length == 0 ? _zab.Signature : data, early),
            turn => ZnodeOf(turn.WaitNode), hasUniqueName: true, cancellation).ConfigureAwait(false);
    }

    /// <summary>Keeps a long queue's cache for later waiters, until the result is disposed.</summary>
    public IDisposable? KeepCache(Turn turn) =>
        turn.Queue.ChildCount > QueueCache.ShortQueue ? QueueCache.Open(_zab, path, _parse) : null;

    /// <summary>Deletes a node.</summary>
    public Task LeaveAsync(WaitNode node) => ZnodeOf(node).DeleteAsync();

    /// <summary>Lists the nodes in order. Concurrent callers share the request and the list.</summary>
    /// <exception cref="NoNodeException">Their parent is missing.</exception>
    public async Task<IReadOnlyList<WaitNode>> ListSharedAsync(CancellationToken cancellationToken)
    {
        using var cache = QueueCache.Open(_zab, path, _parse);
        return (await _caller.WaitForAsync(cache.ListAsync(cancellationToken), path).ConfigureAwait(false)).Line;
    }

    /// <summary>The nodes, in order; none if their parent is missing.</summary>
    public async Task<List<WaitNode>> ReadAsync(CancellationToken cancellation, bool watch = false) =>
        await _caller.TryReadAsync<ChildrenReply>(new GetChildren(path, watch), cancellation).ConfigureAwait(false)
            is { } children
            ? Order(children.Names, _parse)
            : [];

    /// <summary>Waits until a node is deleted or changed.</summary>
    /// <param name="node">The node.</param>
    /// <param name="deadline">Ends the wait.</param>
    /// <param name="version">The version that the caller has read, so that it misses no change; null for any.</param>
    /// <returns>The event; <see cref="NodeChange.None"/> if the node is certainly still there after the timeout.</returns>
    public async Task<NodeChange> WatchAsync(WaitNode node, Deadline deadline, int? version = null)
    {
        var at = PathOf(node);
        if (!deadline.IsExpired)
        {
            using var listener = _zab.Hub.Listen(at);
            // Exists would leave a watch on a missing znode forever.
            var read = new GetData(at, Watch: true);
            if (await _caller.TryReadAsync<DataReply>(read, deadline.Token).ConfigureAwait(false) is not { } found)
                return NodeChange.AlreadyGone;
            if (found.Stat.Version != (version ?? found.Stat.Version)) return NodeChange.Other;
            var next = listener.NextAsync(deadline.WaitToken).AsTask();
            if (await _caller.WaitForAsync(deadline.WithinAsync(next), path).ConfigureAwait(false))
                return await next.ConfigureAwait(false) is { Type: WatchEventType.NodeDeleted } ? NodeChange.Deleted : NodeChange.Other;
        }
        // The absence of an event proves nothing: the server may be unreachable, or cut off from its leader.
        await _caller.SyncAsync(deadline.Token).ConfigureAwait(false);
        return await ExistsAsync(node, deadline.Token).ConfigureAwait(false) ? NodeChange.None : NodeChange.AlreadyGone;
    }

    private async Task<(Outcome, QueueListing?, Stat)> WaitAsync(
        QueueCache cache, Turn created, bool hasMarker, int? sortKey, Deadline deadline, EarlyListing? early = null)
    {
        var mine = created.WaitNode;
        var listing = early is null
            ? null
            : await _caller.WaitForAsync(early.TakeAsync(mine), path).ConfigureAwait(false);
        cache.Add(created);
        for (var mustList = false; ;)
        {
            var wasExpired = listing is null ? deadline.IsExpired : early!.WasExpired;
            long? queueZxid = null;
            if (listing is not null || mustList || !cache.TryFindBlocker(mine, out var blocker, out queueZxid))
            {
                listing ??= await _caller.WaitForAsync(cache.ListAsync(deadline.Token), path).ConfigureAwait(false);
                if (!listing.Has(mine)) throw Deleted(mine);
                blocker = listing.BlockerOf(mine);
                if (blocker is not null && wasExpired) return (Outcome.TimedOut, null, default);
                if (hasMarker && !listing.IsSortedRight(mine, sortKey)) return (Outcome.SortedWrong, listing, default);
            }
            if (blocker is null)
            {
                var queue = listing?.Stat ?? await ConfirmAsync(mine, deadline.Token).ConfigureAwait(false);
                mustList = listing is null && mine.Kind == LockRules.Shared && queue.CreatedZxid != queueZxid;
                if (mustList) continue;
                await Hold.EnsureAliveAsync(_caller, deadline.Token).ConfigureAwait(false);
                return (Outcome.Turn, listing, queue);
            }
            var wasListed = listing is not null;
            // Thousands of waiters must not each keep a listing alive.
            listing = null;
            var change = await WatchAsync(blocker, deadline).ConfigureAwait(false);
            if (change == NodeChange.None) return (Outcome.TimedOut, null, default);
            if (change != NodeChange.Other) cache.Remove(blocker);
            // One stale node in the cache suggests more, and finding them one by one would delay the hand-off.
            mustList = change == NodeChange.AlreadyGone && !wasListed
                && !await _caller.WaitForAsync(cache.TryPruneAsync(mine, deadline.Token), path).ConfigureAwait(false);
        }
    }

    /// <summary>Confirms a turn that no listing has shown. Returns the stat of a lock's znode.</summary>
    private async Task<Stat> ConfirmAsync(WaitNode mine, CancellationToken cancellation)
    {
        // In this order, because a node that was deleted meanwhile could get a later token than its successor.
        var queue = IsLock
            ? _caller.TryReadAsync<StatReply>(new Exists(path), cancellation)
            : Task.FromResult<StatReply?>(null);
        var exists = ExistsAsync(mine, cancellation);
        await Task.WhenAll(queue, exists).ConfigureAwait(false);
        if (!await exists.ConfigureAwait(false)) throw Deleted(mine);
        return (await queue.ConfigureAwait(false))?.Stat ?? default;
    }

    /// <summary>The failure of a waiter whose node is gone.</summary>
    public ZabException Deleted(WaitNode mine) =>
        new NoNodeException(PathOf(mine)).Because("The lock node was deleted while it waited. Nothing was acquired; try again.");

    /// <summary>True if the node exists.</summary>
    public async Task<bool> ExistsAsync(WaitNode node, CancellationToken cancellation) =>
        await _caller.TryReadAsync<StatReply>(new Exists(PathOf(node)), cancellation).ConfigureAwait(false) is not null;

    private async Task<Turn> CreateAsync(string stem, byte[] data, EarlyListing? early)
    {
        while (true)
        {
            // Without an exception for a missing parent, which thousands of waiters may find at once.
            var create = new Create($"{path}/{stem}", data, _zab.DefaultAcl, CreateMode.EphemeralSequential);
            var creating = _zab.CallAsync(create, CancellationToken.None);
            early?.Send();
            var reply = await creating.ConfigureAwait(false);
            if (reply is ErrorReply { Error: ZabError.NoNode })
            {
                await _zab.CreatePathAsync(path, CreateMode.Container).ConfigureAwait(false);
            }
            else if (reply is not ErrorReply { Error: ZabError.ConnectionLoss })
            {
                var created = ZabClient.Expect<CreatedReply>(reply, create.Path);
                return new Turn(_parse(created.Path[(path.Length + 1)..])!, created.Stat.CreatedZxid);
            }
            else if (await FindAsync(stem).ConfigureAwait(false) is { } found)
            {
                return found;
            }
        }
    }

    private async Task<Turn?> FindAsync(string stem)
    {
        using var cache = QueueCache.Open(_zab, path, _parse);
        // The next server may be behind the one that took the request.
        await _zab.SyncAsync().ConfigureAwait(false);
        try
        {
            var listing = await cache.ListAsync(CancellationToken.None).ConfigureAwait(false);
            return listing.Line.FirstOrDefault(node => node.Name.StartsWith(stem, StringComparison.Ordinal)) is { } mine
                && await _zab.Unordered.ExistsAsync(PathOf(mine)).ConfigureAwait(false) is { } stat
                ? new Turn(mine, stat.CreatedZxid)
                : null;
        }
        catch (NoNodeException)
        {
            return null;
        }
    }

    private OwnedZnode ZnodeOf(WaitNode node) => new(_zab, PathOf(node));
}

/// <summary>What happened to a watched lock node.</summary>
internal enum NodeChange
{
    /// <summary>Nothing, until the timeout.</summary>
    None,

    /// <summary>It was gone before it could be watched.</summary>
    AlreadyGone,

    /// <summary>It was deleted while it was watched.</summary>
    Deleted,

    /// <summary>Its data has changed, or the session has ended.</summary>
    Other,
}
