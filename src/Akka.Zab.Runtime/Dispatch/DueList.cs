using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Dispatch;

namespace Akka.Zab.Client.Dispatch;

/// <summary>What is to be done later, in the order in which it is due. All times are in ticks of 100 ns.</summary>
/// <param name="tolerance">
/// How late a thing may be at most, so that others can be done with it. What is due soon may only be late by an eighth of
/// its delay.
/// </param>
internal sealed class DueList(long tolerance)
{
    // What is due later than this is never due; its sums with the time now still fit.
    private const long Never = long.MaxValue / 4;

    // Rounds may be later, since they keep their distance all the same.
    private const int LooseRounds = 5;

    private readonly PriorityQueue<Item, (long Due, long Number)> _items = new();
    private long _number;
    private int _crowded = 1_024;

    /// <summary>When the next thing is due; <see cref="long.MaxValue"/> if there is none.</summary>
    public long Next => _items.TryPeek(out _, out var order) ? order.Due : long.MaxValue;

    /// <summary>How many things wait, with those that were cancelled and not yet forgotten.</summary>
    public int Count => _items.Count;

    /// <summary>Adds something to do.</summary>
    /// <param name="now">The time.</param>
    /// <param name="delay">How long to wait.</param>
    /// <param name="interval">How long to wait each time after that; 0 for what is done once.</param>
    /// <param name="work">What to do.</param>
    /// <param name="cancelable">What calls it off, if anything does.</param>
    public void Add(long now, long delay, long interval, IRunnable work, ICancelable? cancelable)
    {
        if (_items.Count >= _crowded) ForgetCancelled();
        Add(new Item(work, cancelable, Math.Min(interval, Never), now + Math.Min(delay, Never)), Math.Min(delay / 8, tolerance));
    }

    /// <summary>Takes the next thing that is due.</summary>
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

    /// <summary>Adds what was done and repeats itself. Rounds that were missed are left out.</summary>
    public void Repeat(Item item, long now)
    {
        var planned = item.Planned + item.Interval;
        if (planned <= now) planned = now + item.Interval;
        var step = Math.Max(1, Math.Min(item.Interval / 2, LooseRounds * tolerance));
        // Rounds move to a common beat in two steps, so that no pause is longer than one step makes it.
        if (item.Interval % (2 * step) == 0) planned = RoundUp(planned, planned % step == 0 ? 2 * step : step);
        Add(item with { Planned = planned }, step);
    }

    /// <summary>Takes all that is left, and was not cancelled.</summary>
    public IReadOnlyList<Item> TakeAll()
    {
        Item[] left = [.. _items.UnorderedItems.Where(each => !each.Element.IsCancelled).OrderBy(each => each.Priority).Select(each => each.Element)];
        _items.Clear();
        return left;
    }

    private static long RoundUp(long time, long step) => (time + step - 1) / step * step;

    private void Add(Item item, long step) => _items.Enqueue(item, (RoundUp(item.Planned, Math.Max(step, 1)), _number++));

    /// <summary>Time-outs that were not needed would otherwise stay until they are due.</summary>
    private void ForgetCancelled()
    {
        (Item Element, (long Due, long Number) Priority)[] left = [.. _items.UnorderedItems.Where(each => !each.Element.IsCancelled)];
        _items.Clear();
        _items.EnqueueRange(left);
        _crowded = Math.Max(1_024, 2 * left.Length);
    }

    /// <summary>Something to do.</summary>
    /// <param name="Work">What to do.</param>
    /// <param name="Cancelable">What calls it off, if anything does.</param>
    /// <param name="Interval">After how long it is done again; 0 for what is done once.</param>
    /// <param name="Planned">When it was to be done, before that was rounded.</param>
    internal sealed record Item(IRunnable Work, ICancelable? Cancelable, long Interval, long Planned)
    {
        /// <summary>Whether it was called off.</summary>
        public bool IsCancelled => Cancelable?.IsCancellationRequested == true;
    }
}
