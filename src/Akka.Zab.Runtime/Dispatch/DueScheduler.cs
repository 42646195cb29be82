using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Zab.Client.Dispatch;

/// <summary>
/// The scheduler of an actor system, which sleeps until something is due:
/// <c>akka.scheduler.implementation = "Akka.Zab.Client.Dispatch.DueScheduler, Akka.Zab.Client"</c>. Akka.NET's own wakes
/// three threads at each tick, whether anything is due or not, which was half of what an idle server did. Here
/// <c>tick-duration</c> says how late something may be at most.
/// </summary>
internal sealed class DueScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    /// <summary>For so many ticks after it has woken the thread runs actors itself. Later ones go to the pool.</summary>
    private const long LongestWork = 5 * TimeSpan.TicksPerMillisecond;

    private readonly object _lock = new();
    private readonly DueList _due;
    private readonly TimeSpan _patience;
    private Thread? _thread;
    private long _wokeAt;
    private bool _stopped;

    /// <param name="config">The actor system's settings.</param>
    /// <param name="log">Where an exception of what was scheduled goes.</param>
    public DueScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        _due = new DueList(Math.Max(1, config.GetTimeSpan("akka.scheduler.tick-duration").Ticks));
        _patience = config.GetTimeSpan("akka.scheduler.shutdown-timeout");
    }

    /// <inheritdoc/>
    public override TimeSpan MonotonicClock => Stopwatch.GetElapsedTime(0);

    /// <inheritdoc/>
    public override TimeSpan HighResMonotonicClock => Stopwatch.GetElapsedTime(0);

    /// <inheritdoc/>
    protected override DateTimeOffset TimeNow => DateTimeOffset.Now;

    private static long Now => Stopwatch.GetElapsedTime(0).Ticks;

    /// <summary>What is left is done at once, as by Akka.NET's scheduler: somebody may wait for it.</summary>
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
        if (thread is not null && thread != Thread.CurrentThread && !thread.Join(_patience))
            Log.Warning("The scheduler did not stop within {0}.", _patience);
        foreach (var item in left) TryRun(item);
    }

    /// <inheritdoc/>
    protected override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(delay, TimeSpan.Zero, new Telling(receiver, message, sender), cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(initialDelay, interval, new Telling(receiver, message, sender), cancelable);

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
            if (_stopped) throw new SchedulerException("The actor system has stopped, and its scheduler with it.");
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
                // The actors that are told something run here: to wake a thread of the pool takes longer than their work.
                var isOpen = !IsNeeded() && HandOver.Open(HandOver.Few);
                Do(item);
                if (isOpen) HandOver.Close(IsNeeded);
            }
        }
    }

    private bool IsNeeded() => Now - _wokeAt > LongestWork;

    private void Do(DueList.Item item)
    {
        // What has failed is not done again.
        if (!TryRun(item) || item.Interval == 0) return;
        lock (_lock)
        {
            if (!_stopped) _due.Repeat(item, Now);
        }
    }

    /// <summary>Sleeps until something is due.</summary>
    /// <returns>False when the scheduler has stopped.</returns>
    private bool TryWait()
    {
        lock (_lock)
        {
            while (!_stopped)
            {
                // Rounded up: to wake a moment too early is to wake twice.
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
            Log.Error(e, "What was scheduled has failed: {0}", item.Work);
            return false;
        }
    }

    private sealed record Telling(ICanTell Receiver, object Message, IActorRef Sender) : IRunnable
    {
        public void Run() => Receiver.Tell(Message, Sender);

        public void Execute() => Run();
    }
}
