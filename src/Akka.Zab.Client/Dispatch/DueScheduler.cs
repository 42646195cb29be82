using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Zab.Client.Dispatch;

/// <summary>
/// A scheduler that sleeps until the next timer is due: <c>akka.scheduler.implementation =
/// "Akka.Zab.Client.Dispatch.DueScheduler, Akka.Zab.Client"</c>. Akka.NET's scheduler wakes threads on every tick, even when
/// nothing is due. Here <c>tick-duration</c> is how late a timer may fire.
/// </summary>
internal sealed class DueScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    /// <summary>How long after waking the thread still runs actors inline, in ticks. Later actors go to the thread pool.</summary>
    private const long MaxInlineTicks = 5 * TimeSpan.TicksPerMillisecond;

    private readonly object _lock = new();
    private readonly DueList _due;
    private readonly TimeSpan _shutdownTimeout;
    private Thread? _thread;
    private long _wokeAt;
    private bool _stopped;

    /// <param name="config">The actor system's settings.</param>
    /// <param name="log">Receives exceptions thrown by scheduled actions.</param>
    public DueScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        _due = new DueList(Math.Max(1, config.GetTimeSpan("akka.scheduler.tick-duration").Ticks));
        _shutdownTimeout = config.GetTimeSpan("akka.scheduler.shutdown-timeout");
    }

    /// <inheritdoc/>
    public override TimeSpan MonotonicClock => Stopwatch.GetElapsedTime(0);

    /// <inheritdoc/>
    public override TimeSpan HighResMonotonicClock => Stopwatch.GetElapsedTime(0);

    /// <inheritdoc/>
    protected override DateTimeOffset TimeNow => DateTimeOffset.Now;

    private static long Now => Stopwatch.GetElapsedTime(0).Ticks;

    /// <summary>
    /// Runs the remaining timers immediately, as Akka.NET's scheduler does, because a caller may be waiting for one.
    /// </summary>
    public void Dispose()
    {
        IReadOnlyList<DueList.Item> left;
        Thread? thread;
        lock (_lock)
        {
            _stopped = true;
            left = _due.TakeAll();
            thread = _thread;
            Monitor.Pulse(_lock);
        }
        if (thread is not null && thread != Thread.CurrentThread && !thread.Join(_shutdownTimeout))
            Log.Warning("The scheduler did not stop within {0}.", _shutdownTimeout);
        foreach (var item in left) TryRun(item);
    }

    /// <inheritdoc/>
    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, new ScheduledTell(receiver, message, sender), cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(initialDelay, interval, new ScheduledTell(receiver, message, sender), cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, new ActionRunnable(action), cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, action, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Add(initialDelay, interval, new ActionRunnable(action), cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Add(initialDelay, interval, action, cancelable);

    private void Add(TimeSpan delay, TimeSpan interval, IRunnable work, ICancelable? cancelable)
    {
        lock (_lock)
        {
            if (_stopped) throw new SchedulerException("The scheduler has stopped because its actor system has terminated.");
            var next = _due.Next;
            _due.Add(Now, delay.Ticks, interval.Ticks, work, cancelable);
            if (_thread is null)
            {
                _thread = new Thread(Work) { IsBackground = true, Name = "akka.scheduler" };
                _thread.Start();
            }
            else if (_due.Next < next)
            {
                Monitor.Pulse(_lock);
            }
        }
    }

    private void Work()
    {
        while (TryWait())
        {
            _wokeAt = Now;
            while (TryTake(out var item))
            {
                // The recipients run inline, because waking a pool thread takes longer than their work.
                var isOpen = !IsInlineTimeUp() && InlineDispatch.Open(InlineDispatch.Few);
                Do(item);
                if (isOpen) InlineDispatch.Close(IsInlineTimeUp);
            }
        }
    }

    private bool IsInlineTimeUp() => Now - _wokeAt > MaxInlineTicks;

    private void Do(DueList.Item item)
    {
        // A periodic action that has failed is not repeated.
        if (!TryRun(item) || item.Interval == 0) return;
        lock (_lock)
        {
            if (!_stopped) _due.Repeat(item, Now);
        }
    }

    /// <summary>Sleeps until a timer is due.</summary>
    /// <returns>False when the scheduler has stopped.</returns>
    private bool TryWait()
    {
        lock (_lock)
        {
            while (!_stopped)
            {
                // The wait is rounded up, because waking early would mean waking twice.
                var left = (_due.Next - Now + TimeSpan.TicksPerMillisecond - 1) / TimeSpan.TicksPerMillisecond;
                if (left <= 0) return true;
                Monitor.Wait(_lock, (int)Math.Min(left, int.MaxValue));
            }
            return false;
        }
    }

    private bool TryTake([NotNullWhen(true)] out DueList.Item? item)
    {
        lock (_lock) return _due.TryTake(Now, out item);
    }

    private bool TryRun(DueList.Item item)
    {
        try
        {
            item.Work.Run();
            return true;
        }
        catch (Exception e)
        {
            Log.Error(e, "A scheduled action failed: {0}", item.Work);
            return false;
        }
    }

    private sealed record ScheduledTell(ICanTell Receiver, object Message, IActorRef Sender) : IRunnable
    {
        public void Run() => Receiver.Tell(Message, Sender);

        public void Execute() => Run();
    }
}
