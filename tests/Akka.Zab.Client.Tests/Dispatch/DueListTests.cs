using Akka.Actor;
using Akka.Dispatch;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Client.Tests.Dispatch;

public sealed class DueListTests
{
    const long Second = TimeSpan.TicksPerSecond;

    readonly DueList _list = new(Second / 10);

    [Theory]
    [InlineData(0.0, 0.0)]
    [InlineData(0.008, 0.001)]
    [InlineData(0.4, 0.05)]
    [InlineData(30.0, 0.1)]
    public void Nothing_is_done_too_early_or_much_too_late(double delay, double late)
    {
        for (var now = 1_000_003L; now < 3 * Second; now += 1_234_567)
        {
            Add("it", now, delay, 0);
            Assert.InRange(_list.Next, now + Ticks(delay), now + Ticks(delay + late));
            Assert.Equal(["it"], Take(_list.Next));
        }
    }

    [Fact]
    public void What_is_due_first_is_done_first_and_what_was_asked_first_where_they_are_due_together()
    {
        Add("last", 0, 2, 0);
        for (var i = 0; i < 20; i++) Add($"{i}", 0, 1, 0);
        Assert.Empty(Take(Second - 1));
        Assert.Equal([.. Enumerable.Range(0, 20).Select(i => $"{i}"), "last"], Take(3 * Second));
    }

    [Fact]
    public void Rounds_that_began_at_different_times_come_together_and_keep_their_distance()
    {
        var moments = new List<long>();
        for (var i = 0; i < 10; i++) Add($"{i}", i * Second / 17, 1, 1);
        while (_list.Next < 100 * Second)
        {
            var now = _list.Next;
            moments.Add(now);
            while (_list.TryTake(now, out var item)) _list.Repeat(item, now);
        }
        // Ten rounds begin at ten times; after the first, a second has two moments at most.
        Assert.InRange(moments.Count, 98, 10 + (2 * 100));
        Assert.Equal(10, _list.Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(4)]
    public void Rounds_of_whole_seconds_find_one_beat_and_no_pause_is_longer_by_more_than_half_a_second(int interval)
    {
        var last = new Dictionary<IRunnable, long>();
        for (var i = 0; i < 17; i++) Add($"{i}", i * Second / 17, interval, interval);
        while (_list.Next < 100 * Second)
        {
            var now = _list.Next;
            if (now > 4 * interval * Second) Assert.Equal(0, now % Second);
            while (_list.TryTake(now, out var item))
            {
                if (last.TryGetValue(item.Work, out var before))
                    Assert.InRange(now - before, Ticks(interval - 0.1), Ticks(interval + 0.5));
                last[item.Work] = now;
                _list.Repeat(item, now);
            }
        }
        Assert.Equal(17, last.Count);
    }

    [Fact]
    public void Rounds_that_were_missed_are_left_out()
    {
        Add("round", 0, 1, 1);
        Assert.True(_list.TryTake(1_000 * Second, out var item));
        _list.Repeat(item, 1_000 * Second);
        Assert.InRange(_list.Next, 1_001 * Second, 1_002 * Second);
    }

    [Fact]
    public void What_was_cancelled_is_not_done_and_does_not_pile_up()
    {
        using var cancelled = new Cancelable((IActionScheduler)null!);
        cancelled.Cancel();
        for (var i = 0; i < 100_000; i++) _list.Add(0, Second, 0, new Named("cancelled"), cancelled);
        Add("left", 0, 1, 0);
        Assert.InRange(_list.Count, 1, 3_000);
        Assert.Equal(["left"], Take(2 * Second));
    }

    [Fact]
    public void The_longest_time_there_is_is_no_fault()
    {
        _list.Add(Second, TimeSpan.MaxValue.Ticks, 0, new Named("never"), null);
        Assert.Empty(Take(Ticks(1e9)));
        Assert.Equal("never", Assert.Single(_list.TakeAll()).Work.ToString());
        Assert.Equal(long.MaxValue, _list.Next);
    }

    [Fact]
    public void A_round_may_take_the_longest_time_there_is()
    {
        _list.Add(Second, 0, TimeSpan.MaxValue.Ticks, new Named("once"), null);
        Assert.True(_list.TryTake(Second, out var item));
        _list.Repeat(item, Second);
        Assert.Empty(Take(Ticks(1e9)));
    }

    static long Ticks(double seconds) => (long)(seconds * Second);

    void Add(string name, long now, double delay, double interval)
        => _list.Add(now, Ticks(delay), Ticks(interval), new Named(name), null);

    List<string> Take(long now)
    {
        var taken = new List<string>();
        while (_list.TryTake(now, out var item)) taken.Add(item.Work.ToString()!);
        return taken;
    }

    sealed class Named(string name) : IRunnable
    {
        public void Run() => Assert.Fail("nobody runs it");

        public void Execute() => Run();

        public override string ToString() => name;
    }
}
