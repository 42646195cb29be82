using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Protocol;

/// <summary>
/// Repeats a peer's heartbeats, or its replies, while the peer is too busy to send them. One request can take seconds,
/// and would take as long on the next leader. The repetitions end after <c>sync-limit</c>, so that a peer that is stuck
/// is still replaced.
/// </summary>
/// <remarks>
/// The timer is not Akka.NET's, because the scheduler's thread may be the one that runs the peer. One of .NET's would
/// wake the thread pool of an idle server at each postponed deadline.
/// </remarks>
internal sealed class HeartbeatRepeater : IDisposable
{
    private readonly TimeProvider time;
    private readonly TimeSpan interval;
    private readonly TimeSpan limit;
    private readonly IActorRef sender;
    private readonly ITimer timer;
    private volatile Repetition? repetition;

    public HeartbeatRepeater(TimeProvider time, FailoverTimes times, TimeSpan limit, IActorRef sender)
    {
        (this.time, interval, this.limit, this.sender) = (time, times.Check * 2, limit, sender);
        timer = ClientThreads.CreateTimer(time, Repeat);
    }

    private sealed record Repetition((IActorRef To, IServerMessage Message)[] Messages, long SetAt);

    /// <summary>Sets what to send if the peer misses its checks. The peer calls it at each of them.</summary>
    /// <param name="messages">Messages that may be lost, repeated and reordered.</param>
    /// <param name="overdueIn">When the peer's own next message counts as overdue.</param>
    public void Set((IActorRef To, IServerMessage Message)[] messages, TimeSpan overdueIn)
    {
        repetition = new Repetition(messages, time.GetTimestamp());
        timer.Change(overdueIn > interval ? overdueIn : interval, Timeout.InfiniteTimeSpan);
        // The actors of Akka.Remote may be queued behind another actor that is busy.
        InlineDispatch.ReleaseOthers();
    }

    /// <summary>Sends nothing more until the next <see cref="Set"/>.</summary>
    public void Clear()
    {
        repetition = null;
        timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Dispose()
    {
        repetition = null;
        timer.Dispose();
    }

    private void Repeat()
    {
        InlineDispatch.ReleaseOthers();
        if (repetition is not { } current)
            return;
        timer.Change(interval, Timeout.InfiniteTimeSpan);
        if (time.GetElapsedTime(current.SetAt) > limit)
            return;
        foreach (var (to, message) in current.Messages)
            to.Tell(message, sender);
    }
}
