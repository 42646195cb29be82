using Akka.Zab.Client.Dispatch;
using Akka.Zab.Sessions;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>The budgets, lanes and metrics that all connections of a port share.</summary>
internal sealed class PortServices
{
    /// <summary>The number of requests, and of replies, that were refused for their size.</summary>
    public long LongRequests, LongReplies;

    /// <summary>The memory of the requests in flight.</summary>
    public OutstandingBudget Requests { get; init; } = new(long.MaxValue);

    /// <summary>The replies and events that wait for slow clients.</summary>
    public OutputBudget Outputs { get; init; } = new();

    /// <summary>
    /// The large writes that all connections have passed on to the leader. It orders writes as they arrive, so further
    /// ones wait at their connections, where small writes can overtake them.
    /// </summary>
    public OutstandingBudget LargeWrites { get; } = new(2 << 20, overdraft: 1 << 20);

    /// <summary>Runs a read loop while its input is expensive.</summary>
    public SlowLane RequestLane { get; init; } = SlowLane.Requests;

    /// <summary>Runs a writer while its queue is long.</summary>
    public SlowLane ReplyLane { get; init; } = SlowLane.Replies;

    /// <summary>Logs slow requests; null if they are not logged.</summary>
    public SlowRequests? Slow { get; init; }

    public PortMetrics Metrics { get; init; } = PortMetrics.None;

    /// <summary>The memory and files that clients may not use up; null for what this process needs.</summary>
    public Reserve? Reserve { get; init; }

    /// <summary>Identifies the sender of a four-letter word by its address and its certificate's subject.</summary>
    public Func<string, string?, Viewer> ViewerOf { get; init; } = static (_, _) => Viewer.Anonymous;
}
