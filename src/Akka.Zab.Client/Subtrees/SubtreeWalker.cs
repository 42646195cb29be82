namespace Akka.Zab.Client.Subtrees;

/// <summary>What a walk fetches of each znode. Each value includes those before it.</summary>
internal enum WalkDetail
{
    Stat,
    Acl,
    Data,
}

/// <summary>A znode that a walk has found, with as much as was asked for and permitted.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Depth">Its level below the root of the walk.</param>
internal readonly record struct WalkedZnode(string Path, int Depth)
{
    public Stat Stat { get; init; }

    public AclReply? Acl { get; init; }

    public byte[]? Data { get; init; }

    /// <summary>True if the caller may not read the znode, so that the walk skips its descendants.</summary>
    public bool IsDenied { get; init; }
}

/// <summary>
/// Reads a subtree depth first from a running ensemble. It reads a fixed number of znodes ahead and lists children in
/// pages, so its memory does not depend on the number of znodes.
/// </summary>
/// <param name="call">Sends a request.</param>
/// <param name="detail">What to fetch.</param>
/// <param name="skipsReserved">True to leave out <c>/zookeeper</c> in a walk of <c>/</c>.</param>
internal sealed class SubtreeWalker(Func<ReadRequest, Task<Reply>> call, WalkDetail detail, bool skipsReserved = false)
{
    public const int MaxInFlight = 256;
    private const int PageSize = 500;

    // The known znodes that were not returned yet, in depth-first order.
    private readonly LinkedList<Entry> _ahead = new();
    private readonly Queue<(LinkedListNode<Entry> Node, Task<Reply> Reply)> _inFlight = new();

    /// <summary>How many znodes are read ahead: fewer with data, which may be large.</summary>
    private int Window => detail == WalkDetail.Data ? MaxInFlight / 2 : 2 * MaxInFlight;

    /// <summary>Walks a subtree with a client's permissions.</summary>
    public static IAsyncEnumerable<WalkedZnode> WalkAsync(
        ZabClient client, string root, WalkDetail detail, bool skipsReserved, CancellationToken cancellationToken) =>
        new SubtreeWalker(
            read => client.Unordered.CallAsync(read, cancellationToken),
            detail,
            skipsReserved && client.ChrootPath is null).WalkAsync(root);

    /// <summary>Yields the root and its descendants: parents first, and siblings by name. Call it once.</summary>
    /// <exception cref="ZabException">The root does not exist, or a read failed.</exception>
    public async IAsyncEnumerable<WalkedZnode> WalkAsync(string root)
    {
        _ahead.AddFirst(EntryOf(root, 0));
        while (_ahead.First?.Value is { } first)
        {
            if (first.Request is null)
            {
                _ahead.RemoveFirst();
                if (first.IsZnode) yield return first.Znode;
                continue;
            }
            // Refilling in batches saves a scan of the window for every reply.
            if (_inFlight.Count <= Math.Min(Window, MaxInFlight) * 3 / 4) ReadAhead();
            var (node, reply) = _inFlight.Dequeue();
            node.Value.Request = Handle(node, await reply.ConfigureAwait(false));
            node.Value.IsSent = false;
        }
    }

    private Entry EntryOf(string path, int depth) =>
        new(new WalkedZnode(path, depth), detail == WalkDetail.Stat ? new Exists(path) : new GetAcl(path));

    private void ReadAhead()
    {
        var node = _ahead.First;
        for (var left = Window; node is not null && left > 0 && _inFlight.Count < MaxInFlight; left--, node = node.Next)
        {
            if (node.Value is not { IsSent: false, Request: { } request }) continue;
            node.Value.IsSent = true;
            _inFlight.Enqueue((node, call(request)));
        }
    }

    /// <summary>Records a reply, and returns the entry's next request; null if the entry is complete.</summary>
    private ReadRequest? Handle(LinkedListNode<Entry> node, Reply reply)
    {
        var (entry, path) = (node.Value, node.Value.Znode.Path);
        switch (reply)
        {
            case AclReply acl:
                entry.Znode = entry.Znode with { Acl = acl };
                return detail == WalkDetail.Data ? new GetData(path) : new Exists(path);
            case DataReply data:
                entry.Znode = entry.Znode with { Data = data.Data };
                return Handle(node, new StatReply(data.Stat));
            case StatReply { Stat: var stat }:
                entry.Znode = entry.Znode with { Stat = stat };
                return stat.ChildCount > 0 ? new GetChildrenPage(path, null, PageSize) : null;
            case ChildrenPageReply page:
                if (page is { More: true, Names: [.., var last] })
                {
                    var next = new GetChildrenPage(path, last, PageSize);
                    _ahead.AddAfter(node, new Entry(entry.Znode, next) { IsZnode = false, After = last });
                }
                AddChildren(node, page.Names);
                return null;
            case ErrorReply { Error: ZabError.Unimplemented } when entry.Request is GetChildrenPage:
                return new GetChildren(path);
            case ErrorReply { Error: ZabError.NoNode } when entry.Znode.Depth > 0 || entry.Znode.Stat.ChildCount > 0:
                // The znode was deleted during the walk. It stays in the result if only its listing failed.
                entry.IsZnode &= entry.Znode.Stat.ChildCount > 0;
                return null;
            case ErrorReply { Error: ZabError.NoAuth } when entry.IsZnode:
                entry.Znode = entry.Znode with { IsDenied = true };
                return null;
            default:
                AddChildren(node, NamesAfter(ZabClient.Expect<ChildrenReply>(reply, path), entry.After));
                return null;
        }
    }

    /// <summary>A server without pages may continue a listing that another server began.</summary>
    private static IEnumerable<string> NamesAfter(ChildrenReply all, string? after) =>
        all.Names.Where(name => string.CompareOrdinal(name, after) > 0).Order(StringComparer.Ordinal);

    private void AddChildren(LinkedListNode<Entry> node, IEnumerable<string> names)
    {
        var parent = node.Value.Znode;
        foreach (var name in names)
        {
            var path = ZnodePath.Child(parent.Path, name);
            if (skipsReserved && path == ZnodePath.Reserved) continue;
            node = _ahead.AddAfter(node, EntryOf(path, parent.Depth + 1));
        }
    }

    /// <summary>A znode with the first page of its children, or a later page.</summary>
    private sealed class Entry(WalkedZnode znode, ReadRequest request)
    {
        public WalkedZnode Znode { get; set; } = znode;

        public ReadRequest? Request { get; set; } = request;

        public bool IsSent { get; set; }

        /// <summary>False for a later page, and for a deleted znode.</summary>
        public bool IsZnode { get; set; } = true;

        /// <summary>The last name of the previous page.</summary>
        public string? After { get; init; }
    }
}
