using Akka.Zab.Client.Transport;

namespace Akka.Zab.Client.Tests.Connection;

public class AddressRaceTests
{
    [Theory]
    [InlineData(0, 2_000, 2, 100)]
    [InlineData(2_000, 2_000, 3, 100)]
    [InlineData(4_000, 2_000, 2, 400)]
    [InlineData(60_000, 2_000, 1, 1_000)]
    [InlineData(60_000, 2_000, 5, 250)]
    [InlineData(60_000, 2_000, 50, 100)]
    [InlineData(3_600_000, Timeout.Infinite, 2, 10_000)]
    public void The_delay_between_connects_grows_with_the_search_and_leaves_time_for_the_last_address(
        int searchedMs, int attemptTimeoutMs, int addressCount, int expectedMs)
    {
        var race = new AddressRace(TimeSpan.FromMilliseconds(searchedMs), TimeSpan.FromMilliseconds(attemptTimeoutMs));

        Assert.Equal(TimeSpan.FromMilliseconds(expectedMs), race.Stagger(addressCount));
    }
}
