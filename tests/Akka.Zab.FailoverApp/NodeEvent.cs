using System.Diagnostics;
using System.Globalization;

namespace Akka.Zab.FailoverApp;

/// <summary>What a <see cref="NodeEvent"/> reports, and the meaning of its value.</summary>
public enum EventKind
{
    /// <summary>An instance of the key has started. The value is its fencing token, or 0 without one.</summary>
    Started,

    /// <summary>The instance with that token has stopped.</summary>
    Stopped,

    /// <summary>The instance with that token begins a job of its backlog.</summary>
    Handled,

    /// <summary>A persistent entity has recovered so many events.</summary>
    Recovered,

    /// <summary>A persistent entity acknowledges its event with that number.</summary>
    Acknowledged,

    /// <summary>The node has sent the request with that number to the key.</summary>
    Sent,

    /// <summary>The node has received the answer to that request.</summary>
    Answered,

    /// <summary>The node sees so many members that are up and reachable, servers included; 0 if any is not.</summary>
    Members,

    /// <summary>The driver is about to suspend the node's process.</summary>
    Frozen,

    /// <summary>The driver has resumed the process.</summary>
    Resumed,

    /// <summary>The driver is about to make the node's port seem closed.</summary>
    Rejected,

    /// <summary>The process has ended.</summary>
    Exited,
}

/// <summary>Something that has happened on a node. Nodes print their events, and the driver reads them.</summary>
/// <param name="At">The time on the machine's monotonic clock, which all processes share.</param>
/// <param name="Node">The number of the node's process. A restarted node has a new one.</param>
/// <param name="Kind">What has happened.</param>
/// <param name="Key">One of the <see cref="ActorKeys"/>; empty if the event concerns the whole node.</param>
/// <param name="Value">Depends on the kind.</param>
/// <param name="By">The node that has answered; 0 for the other kinds.</param>
public sealed record NodeEvent(TimeSpan At, int Node, EventKind Kind, string Key = "", long Value = 0, int By = 0)
{
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    /// <summary>Parses a line of <see cref="Print"/>; returns null for the lines of Akka's log.</summary>
    public static NodeEvent? Parse(string line) =>
        line.Split(' ') is ["@", var at, var node, var kind, var key, var value, var by]
            ? new(new(Number(at)), (int)Number(node), Enum.Parse<EventKind>(kind), key, Number(value), (int)Number(by))
            : null;

    internal static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    internal void Print() => Console.WriteLine($"@ {At.Ticks} {Node} {Kind} {Key} {Value} {By}");
}
