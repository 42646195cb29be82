using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Client.Tests;

/// <summary>For how long a client may go by what it holds, with a session timeout of 12 s.</summary>
public class SessionLeaseTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly SessionLease _lease;
    private readonly Queue<Action> _syncs = new();
    private int _lapses;

    public SessionLeaseTests()
    {
        _lease = new SessionLease(_time);
        _lease.Agreed(Seconds(12));
    }

    [Fact]
    public void Nothing_is_certain_before_the_leader_has_answered()
    {
        Assert.False(_lease.IsCertain);
        _lease.Hold(Lapsed, Sync);
        Assert.Equal(1, _lapses);
    }

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 6)]
    public void It_counts_from_when_the_question_was_sent(bool bySync, int seconds)
    {
        var sentAt = _lease.Now;
        _time.Advance(Seconds(1));
        _lease.Confirmed(sentAt, bySync);
        _time.Advance(Seconds(seconds - 1.001));
        Assert.True(_lease.IsCertain);
        _time.Advance(Seconds(0.001));
        Assert.False(_lease.IsCertain);
    }

    [Fact]
    public void It_lasts_while_there_is_time_to_ask_again()
    {
        Assert.False(_lease.IsCertainToLast);
        _lease.Confirmed(_lease.Now, bySync: false);
        _time.Advance(Seconds(1.999));
        Assert.True(_lease.IsCertainToLast);
        _time.Advance(Seconds(0.001));
        Assert.False(_lease.IsCertainToLast);
    }

    [Fact]
    public void An_earlier_question_that_is_answered_later_takes_nothing_away()
    {
        var earlier = _lease.Now;
        _time.Advance(Seconds(3));
        _lease.Confirmed(_lease.Now, bySync: true);
        _lease.Confirmed(earlier, bySync: true);
        _time.Advance(Seconds(5));
        Assert.True(_lease.IsCertain);
    }

    [Fact]
    public void Who_holds_something_asks_ten_times_in_a_timeout_and_one_question_at_a_time()
    {
        _lease.Confirmed(_lease.Now, bySync: true);
        using var held = _lease.Hold(Lapsed, Sync);
        for (var i = 0; i < 10; i++)
        {
            _time.Advance(Seconds(1.1));
            Assert.False(_syncs.TryDequeue(out _));
            _time.Advance(Seconds(0.1));
            Assert.True(_syncs.TryDequeue(out var asked));
            _lease.Confirmed(_lease.Now, bySync: true);
            asked();
        }
        _time.Advance(Seconds(1.2));
        Assert.True(_syncs.TryDequeue(out _));
        _time.Advance(Seconds(4.7));
        Assert.Equal(0, _lapses);
        _time.Advance(Seconds(0.1));
        Assert.Equal(1, _lapses);
        Assert.False(_syncs.TryDequeue(out _));
    }

    [Fact]
    public void A_sync_that_extends_nothing_is_not_repeated_at_once()
    {
        _lease.Confirmed(_lease.Now, bySync: true);
        using var held = _lease.Hold(Lapsed, Sync);
        _time.Advance(Seconds(1.2));
        _syncs.Dequeue()();
        _time.Advance(Seconds(1.1));
        Assert.Empty(_syncs);
        _time.Advance(Seconds(0.1));
        Assert.Single(_syncs);
    }

    [Fact]
    public void Who_was_stopped_for_too_long_holds_nothing_even_if_the_session_lives_on()
    {
        _lease.Confirmed(_lease.Now, bySync: true);
        using var held = _lease.Hold(Lapsed, Sync);
        // AdjustTime moves the clock without firing timers, as in a suspended process.
        _time.AdjustTime(_time.GetUtcNow() + Seconds(7));
        Assert.False(_lease.IsCertain);
        _lease.Confirmed(_lease.Now, bySync: true);
        Assert.Equal(1, _lapses);
        Assert.True(_lease.IsCertain);
        _time.Advance(Seconds(20));
        Assert.Equal(1, _lapses);
    }

    [Fact]
    public void What_was_let_go_is_not_lost()
    {
        _lease.Confirmed(_lease.Now, bySync: true);
        _lease.Hold(Lapsed, Sync).Dispose();
        _time.Advance(Seconds(20));
        Assert.Equal(0, _lapses);
    }

    [Fact]
    public void A_session_that_is_over_holds_nothing_whatever_is_answered_late()
    {
        _lease.Confirmed(_lease.Now, bySync: true);
        using var held = _lease.Hold(Lapsed, Sync);
        _lease.End();
        Assert.Equal(1, _lapses);
        _lease.Confirmed(_lease.Now, bySync: true);
        Assert.False(_lease.IsCertain);
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    private void Lapsed() => _lapses++;

    private void Sync(Action done) => _syncs.Enqueue(done);
}
