using Akka.Zab.Client;

namespace Akka.Zab.Server.Cli.Inspection;

/// <summary>The size of a znode with its descendants.</summary>
/// <param name="Path">The znode.</param>
/// <param name="Depth">Its level below the start of the walk.</param>
/// <param name="Znodes">How many znodes there are, itself included.</param>
/// <param name="Bytes">The length of their data.</param>
/// <param name="Unreadable">How many of them could not be read; their data and descendants are not counted.</param>
/// <param name="IsDenied">True if the znode itself could not be read.</param>
internal sealed record SubtreeSize(string Path, int Depth, long Znodes, long Bytes, long Unreadable, bool IsDenied);

/// <summary>
/// Measures every subtree below a znode with pipelined reads. The walk is depth-first and lists children in pages, so its
/// memory depends on the depth of the tree and not on the number of znodes.
/// </summary>
/// <param name="call">Sends a request.</param>
/// <param name="measured">Receives each subtree, after those within it.</param>
internal sealed class SubtreeWalk(Func<ReadRequest, Task<Reply>> call, Action<SubtreeSize> measured)
{
    public const int MaxInFlight = 128;
    const int PageSize = 500;

    readonly Stack<(Subtree Subtree, ReadRequest Request)> _waiting = new();

    /// <exception cref="ZabException">A read failed, or the start of the walk is missing or unreadable.</exception>
    public async Task RunAsync(string path)
    {
        var inFlight = new Queue<(Subtree Subtree, ReadRequest Request, Task<Reply> Reply)>();
        Schedule(new Subtree(path, null), new Exists(path));
        while (_waiting.Count + inFlight.Count > 0)
        {
            while (inFlight.Count < MaxInFlight && _waiting.TryPop(out var next)) inFlight.Enqueue((next.Subtree, next.Request, call(next.Request)));
            var (subtree, request, reply) = inFlight.Dequeue();
            Handle(subtree, request, await reply);
            Complete(subtree);
        }
    }

    void Handle(Subtree subtree, ReadRequest request, Reply reply)
    {
        switch (reply)
        {
            case StatReply { Stat: var stat }:
                (subtree.Znodes, subtree.Bytes) = (1, stat.DataLength);
                if (stat.ChildCount > 0) Schedule(subtree, new GetChildrenPage(subtree.Path, null, PageSize));
                break;
            case ChildrenPageReply page:
                if (page is { More: true, Names: [.., var last] }) Schedule(subtree, new GetChildrenPage(subtree.Path, last, PageSize));
                ScheduleChildren(subtree, page.Names);
                break;
            case ErrorReply { Error: ZabError.Unimplemented } when request is GetChildrenPage { After: null }:
                Schedule(subtree, new GetChildren(subtree.Path)); // a server without pages
                break;
            case ChildrenReply all:
                ScheduleChildren(subtree, all.Names);
                break;
            case ErrorReply { Error: ZabError.NoNode } when subtree.Parent is not null:
                break; // deleted meanwhile
            case ErrorReply { Error: ZabError.NoAuth } when subtree.Parent is not null:
                subtree.Znodes = Math.Max(subtree.Znodes, 1);
                subtree.Unreadable++;
                subtree.IsDenied = true;
                break;
            case ErrorReply { Error: ZabError.NoNode }:
                throw new NoNodeException(request.Path);
            case ErrorReply { Error: ZabError.NoAuth }:
                throw new NoAuthException(request.Path);
            case ErrorReply { Error: var error }:
                throw new RefusedException($"{request.Path} could not be read: {error}.");
        }
    }

    void ScheduleChildren(Subtree parent, IReadOnlyList<string> names)
    {
        parent.Pending += names.Count;
        foreach (var name in names)
        {
            var path = parent.Path == "/" ? $"/{name}" : $"{parent.Path}/{name}";
            Schedule(new Subtree(path, parent), new Exists(path));
        }
    }

    void Schedule(Subtree subtree, ReadRequest request)
    {
        subtree.Pending++;
        _waiting.Push((subtree, request));
    }

    void Complete(Subtree answered)
    {
        for (var subtree = answered; --subtree.Pending == 0; subtree = subtree.Parent)
        {
            if (subtree.Znodes > 0)
                measured(new SubtreeSize(subtree.Path, subtree.Depth, subtree.Znodes, subtree.Bytes, subtree.Unreadable, subtree.IsDenied));
            if (subtree.Parent is null) return;
            subtree.Parent.Znodes += subtree.Znodes;
            subtree.Parent.Bytes += subtree.Bytes;
            subtree.Parent.Unreadable += subtree.Unreadable;
        }
    }

    sealed class Subtree(string path, Subtree? parent)
    {
        public string Path => path;

        public Subtree? Parent => parent;

        public int Depth { get; } = parent is null ? 0 : parent.Depth + 1;

        /// <summary>Unanswered requests and unfinished children.</summary>
        public int Pending { get; set; }

        public long Znodes { get; set; }

        public long Bytes { get; set; }

        public long Unreadable { get; set; }

        public bool IsDenied { get; set; }
    }
}
