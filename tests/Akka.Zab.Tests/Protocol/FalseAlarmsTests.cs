using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

public class FalseAlarmsTests
{
    private readonly FalseAlarms alarms = new(TimeSpan.FromSeconds(10));
    private TimeSpan now = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(600, 7, 2)]
    [InlineData(600, 1, 1)]
    [InlineData(3_000, 7, 1)]
    public void The_limit_doubles_if_that_would_have_kept_a_leader_that_was_alive(int silenceMs, int round, int factor)
    {
        Depose(silenceMs, round);
        Assert.Equal(factor, alarms.Factor(now, awaitsExpiry: false));
    }

    [Fact]
    public void The_limit_is_bounded_and_decays()
    {
        for (var i = 0; i < 10; i++)
            Depose(600);

        Assert.Equal(
            [4, 2, 1],
            ((int[])[29, 30, 60]).Select(s => alarms.Factor(now + TimeSpan.FromSeconds(s), awaitsExpiry: false)));
    }

    [Fact]
    public void Recurring_long_pauses_raise_the_limit_only_while_a_dead_session_may_hold_a_lock()
    {
        var factors = new List<int>();
        for (var i = 0; i < 4; i++)
        {
            Depose(3_000);
            factors.Add(alarms.Factor(now, awaitsExpiry: true));
        }

        Assert.Equal([1, 4, 8, 16], factors);
        Assert.Equal(1, alarms.Factor(now, awaitsExpiry: false));
        Assert.Equal(1, alarms.Factor(now + TimeSpan.FromMinutes(5), awaitsExpiry: true));
    }

    [Fact]
    public void A_leader_that_was_silent_beyond_the_sync_limit_is_no_false_alarm()
    {
        Depose(11_000);
        Depose(11_000);
        Assert.False(alarms.AreFrequent(now));
    }

    private void Depose(int silenceMs, int round = 7)
    {
        alarms.Deposed(3, now, TimeSpan.FromMilliseconds(400));
        now += TimeSpan.FromMilliseconds(silenceMs);
        alarms.Heard(new Notification(3, ServerRole.Looking, round, Vote.None), now);
    }
}
