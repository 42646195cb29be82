using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Pages.Tests.Ensemble;

public sealed class ChangePreviewTests
{
    [Theory]
    [InlineData(3, "3 must be up for writes: 1 may fail.")]
    [InlineData(3, "3 must be up for writes. Server 3 is down, so no other may fail.", 3)]
    [InlineData(4, "3 must be up for writes. Server 3 is down, so 1 more may fail.", 3)]
    [InlineData(5, "4 must be up for writes. Servers 3 and 4 are down, so no other may fail.", 3, 4)]
    public void An_addition_counts_the_servers_that_are_up(int servers, string expected, params int[] down) =>
        Assert.EndsWith(expected, ChangePreview.ToAdd(votes: true, States.Of(servers, 1, down))[^1]);

    [Theory]
    [InlineData(3, 3, "2 must be up for writes: none may fail.")]
    [InlineData(5, 2, "3 must be up for writes. Server 3 is down, so no other may fail.")]
    [InlineData(3, 2, "Server 2 cannot be removed now.")]
    public void A_removal_counts_the_servers_that_stay_up(int servers, int removed, string expected)
    {
        var state = States.Of(servers, 1, down: 3);

        Assert.Contains(expected, string.Join(' ', ChangePreview.ToRemove(state.Servers[removed - 1], state)));
    }
}
