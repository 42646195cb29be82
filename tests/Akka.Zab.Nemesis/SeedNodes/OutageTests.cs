using Akka.Zab.FailoverApp;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>Node 1 fails at second 10, and nodes 2 and 3 survive.</summary>
public sealed class OutageTests
{
    private static readonly Outage _outage = new(Seconds(10), Node: 1, Survivors: [2, 3], Keys: ["a", "b"]);

    [Fact]
    public void An_outage_lasts_until_every_survivor_has_an_answer_from_another_node()
    {
        List<NodeEvent> events =
        [
            Answer(9, node: 3, "a", by: 2), Answer(11, node: 3, "a", by: 1), Answer(12, node: 1, "a", by: 2),
            Answer(13, node: 2, "a", by: 2), Answer(14, node: 3, "b", by: 2), Answer(15, node: 2, "a", by: 2),
        ];
        Assert.Null(_outage.DurationOf(["a"], events));

        events.AddRange(Answer(17, node: 3, "a", by: 2), Answer(18, node: 3, "a", by: 2));
        Assert.Equal(Seconds(7), _outage.DurationOf(["a"], events));
        Assert.Null(_outage.DurationOf(["a", "b"], events));
        Assert.Null(_outage.DurationOf([], events));
    }

    [Fact]
    public void A_request_is_lost_unless_its_own_answer_arrives()
    {
        NodeEvent[] events =
        [
            Request(9, node: 2, number: 1), Request(11, node: 1, number: 2), Request(11, node: 2, number: 2),
            Request(12, node: 3, number: 2), Request(16, node: 2, number: 3),
            Answer(14, node: 3, "b", by: 2, number: 2), Answer(20, node: 2, "a", by: 3, number: 2),
        ];

        Assert.Equal([Seconds(9), null], _outage.WaitsOf(["a", "b"], until: Seconds(15), events));
    }

    private static TimeSpan Seconds(int seconds) => TimeSpan.FromSeconds(seconds);

    private static NodeEvent Request(int second, int node, int number) =>
        new(Seconds(second), node, EventKind.Sent, "a", number);

    private static NodeEvent Answer(int second, int node, string key, int by, int number = 0) =>
        new(Seconds(second), node, EventKind.Answered, key, number, by);
}
