using Akka.Zab.FailoverApp;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>The histories are those of <see cref="OverlapsTests"/>.</summary>
public sealed class LateWorkTests
{
    [Theory]
    [InlineData("0 1 Started 5, 1 1 Handled 5, 2 2 Started 6, 3 2 Handled 6")]
    [InlineData("0 1 Started 5, 2 2 Started 6, 3 1 Handled 5", 3)]
    [InlineData("0 1 Started 5, 1 1 Frozen, 11 2 Started 6, 20 1 Handled 5")]
    [InlineData("0 1 Started 5, 1 1 Frozen, 11 2 Started 6, 20 1 Handled 5, 21 1 Handled 5", 21)]
    [InlineData("0 1 Started 5, 1 3 Frozen, 11 2 Started 6, 20 1 Handled 5", 20)]
    public void A_replaced_instance_begins_no_job(string history, params int[] seconds) =>
        Assert.Equal(seconds, SecondsOf(LateWork.FindJobs, history));

    [Theory]
    [InlineData("0 1 Started 5, 1 1 Acknowledged 1, 2 2 Started 6, 3 2 Recovered 1, 4 2 Acknowledged 2")]
    [InlineData("0 1 Started 5, 2 2 Started 6, 3 2 Recovered 1, 4 1 Acknowledged 1")]
    [InlineData("0 1 Started 5, 1 1 Acknowledged 1, 2 2 Started 6, 3 2 Recovered 0", 1)]
    [InlineData("0 1 Started 5, 2 2 Started 6, 3 2 Recovered 0, 4 2 Acknowledged 1, 5 1 Acknowledged 1", 5)]
    public void A_successor_recovers_every_acknowledged_event(string history, params int[] seconds) =>
        Assert.Equal(seconds, SecondsOf(LateWork.FindMissingEvents, history));

    private static IEnumerable<int> SecondsOf(Func<IReadOnlyList<NodeEvent>, List<NodeEvent>> find, string history) =>
        find([.. OverlapsTests.Parse("entity1", history)]).Select(static one => (int)one.At.TotalSeconds);
}
