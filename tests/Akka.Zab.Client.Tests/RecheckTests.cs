using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Tests;

/// <summary>What the rechecks of a session's followers may cost.</summary>
public sealed class RecheckTests
{
    [Theory]
    [InlineData(0, 0, 1, 10), InlineData(50, 100, 1, 10), InlineData(1, 100, 50, 10)]
    [InlineData(1000, 100, 1, 200), InlineData(1, 999 * 1024, 1, 200), InlineData(0, 0, 1000, 200)]
    [InlineData(100_000, 1 << 20, 1000, 30 * 24 * 3600)]
    public void The_interval_grows_with_what_a_session_follows(int znodes, int bytes, int followers, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Recheck.IntervalOf(Enumerable.Repeat(bytes, znodes), followers));
}
