using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Dispatch;

namespace Akka.Zab.Client.Dispatch;

/// <summary>A priority queue of timers, ordered by due time. All times are in ticks of 100 ns.</summary>
/// <param name="tolerance">
/// The maximum delay added to a timer so that it fires together with others. A short timer is delayed by at most an eighth of
/// its duration.
/// </param>
internal sealed class DueList(long tolerance)
{
    // Longer delays are capped at this value, so that adding the current time cannot overflow.
    private const long Never = long.MaxValue / 4;

    // Periodic timers tolerate this many times more delay, because their interval is preserved.
    private const int PeriodicToleranceFactor = 5;

    // A cancelled timer keeps its recipient in memory, and Akka.Remote cancels one of two days for each lost peer.
    private const long PurgeInterval = 10 * TimeSpan.TicksPerSecond;

    private readonly PriorityQueue<Item, (long Due, long Number)> _items = new();
    private long _number;
    private long _purgedAt;
    private int _purgeThreshold = 1_024;

    /// <summary>The due time of the next timer; <see cref="long.MaxValue"/> if there is none.</summary>
    public long Next => _items.TryPeek(out _, out var order) ? order.Due : long.MaxValue;

    /// <summary>The number of timers, including cancelled ones that have not been removed yet.</summary>
    public int Count => _items.Count;

    /// <summary>Adds a timer.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="delay">The delay before the first run.</param>
    /// <param name="interval">The interval between runs; 0 for a single run.</param>
    /// <param name="work">The action to run.</param>
    /// <param name="cancelable">Cancels the timer; may be null.</param>
    public void Add(long now, long delay, long interval, IRunnable work, ICancelable? cancelable)
    {
        if (_items.Count >= _purgeThreshold || now - _purgedAt >= PurgeInterval) PurgeCancelled(now);
        Add(new Item(work, cancelable, Math.Min(interval, Never), now + Math.Min(delay, Never)), Math.Min(delay / 8, tolerance));
    }

    /// <summary>Removes the next timer that is due and not cancelled.</summary>
    public bool TryTake(long now, [NotNullWhen(true)] out Item? item)
    {
        while (_items.TryPeek(out item, out var order) && order.Due <= now)
        {
            _items.Dequeue();
            if (!item.IsCancelled) return true;
        }
        item = null;
        return false;
    }

    /// <summary>Schedules the next run of a periodic timer. Missed runs are skipped.</summary>
    public void Repeat(Item item, long now)
    {
        var planned = item.Planned + item.Interval;
        if (planned <= now) planned = now + item.Interval;
        var step = Math.Max(1, Math.Min(item.Interval / 2, PeriodicToleranceFactor * tolerance));
        // Periodic timers are aligned to a common tick in two steps, so that no interval grows by more than one step.
        if (item.Interval % (2 * step) == 0) planned = RoundUp(planned, planned % step == 0 ? 2 * step : step);
        Add(item with { Planned = planned }, step);
    }

    /// <summary>Removes all timers, and returns those that are not cancelled.</summary>
    public IReadOnlyList<Item> TakeAll()
    {
        Item[] left = [.. _items.UnorderedItems.Where(each => !each.Element.IsCancelled).OrderBy(each => each.Priority)
            .Select(each => each.Element)];
        _items.Clear();
        return left;
    }

    private static long RoundUp(long time, long step) => (time + step - 1) / step * step;

    private void Add(Item item, long step) => _items.Enqueue(item, (RoundUp(item.Planned, Math.Max(step, 1)), _number++));

    /// <summary>Removes cancelled timeouts, which would otherwise stay until they are due.</summary>
    private void PurgeCancelled(long now)
    {
        _purgedAt = now;
        (Item Element, (long Due, long Number) Priority)[] left = [.. _items.UnorderedItems.Where(each => !each.Element.IsCancelled)];
        _items.Clear();
        _items.EnqueueRange(left);
        _purgeThreshold = Math.Max(1_024, 2 * left.Length);
    }

    /// <summary>A timer.</summary>
    /// <param name="Work">The action to run.</param>
    /// <param name="Cancelable">Cancels the timer; may be null.</param>
    /// <param name="Interval">The interval between runs; 0 for a single run.</param>
    /// <param name="Planned">The due time before rounding.</param>
    internal sealed record Item(IRunnable Work, ICancelable? Cancelable, long Interval, long Planned)
    {
        public bool IsCancelled => Cancelable?.IsCancellationRequested == true;
    }
}
