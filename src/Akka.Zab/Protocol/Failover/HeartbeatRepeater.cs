using Akka.Actor;
using Akka.Dispatch;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Protocol;

/// <summary>
/// Repeats a peer's heartbeats, or its replies, while the peer is too busy to send them. One request can take seconds,
/// and would take as long on the next leader. The repetitions end after <c>sync-limit</c>, so that a peer that is stuck
/// is still replaced. They end much sooner if the peer is not busy but starved of threads, which a new leader cures.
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
    private readonly TimeSpan starvedAfter;
    private readonly IActorRef sender;
    private readonly Action<Action> schedule;
    private readonly ITimer timer;
    private volatile Repetition? repetition;
    private volatile bool isPeerRunning;
    private volatile bool isProbePending;
    private long probedAt;

    /// <param name="time">The clock.</param>
    /// <param name="times">The timers of the failover.</param>
    /// <param name="limit">How long a busy peer counts as alive.</param>
    /// <param name="sender">The peer.</param>
    /// <param name="schedule">Runs an action on the peer's dispatcher.</param>
    public HeartbeatRepeater(
        TimeProvider time, FailoverTimes times, TimeSpan limit, IActorRef sender, Action<Action> schedule)
    {
        (this.time, interval, this.limit, this.sender) = (time, times.Check * 2, limit, sender);
        (starvedAfter, this.schedule) = (times.After, schedule);
        timer = ClientThreads.CreateTimer(time, Repeat);
    }

    private sealed record Repetition((IActorRef To, IServerMessage Message)[] Messages, long SetAt);

    /// <summary>True while the peer is handling a message, and so has a thread.</summary>
    public bool IsPeerRunning { get => isPeerRunning; set => isPeerRunning = value; }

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
        if (time.GetElapsedTime(current.SetAt) > limit || IsStarved())
            return;
        foreach (var (to, message) in current.Messages)
            to.Tell(message, sender);
    }

    // An idle peer also misses its checks while another actor keeps the scheduler's thread, so a probe decides.
    private bool IsStarved()
    {
        if (IsPeerRunning)
            return false;
        if (isProbePending)
            return time.GetElapsedTime(probedAt) >= starvedAfter;
        (probedAt, isProbePending) = (time.GetTimestamp(), true);
        try
        {
            schedule(() => isProbePending = false);
        }
        catch (RejectedExecutionException)
        {
            // The dispatcher has stopped.
        }
        return false;
    }
}
