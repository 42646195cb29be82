using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Server.Host.ClusterMembership;
using Akka.Zab.Tests.Archive;

namespace Akka.Zab.Server.Tests.ClusterMembership;

public sealed class ClusterArbiterTests
{
    [Theory]
    [InlineData(new[] { 2 }, 20, true)]
    [InlineData(new[] { 2 }, 4, false)] // The other cluster has crashed.
    [InlineData(new[] { 1, 2 }, 20, false)] // Gossip is on its way.
    [InlineData(new int[0], 20, false)] // Its resolver has yet to decide.
    public void Only_clusters_that_keep_reporting_are_rivals(int[] other, int reportsUntil, bool isRival)
    {
        var (arbiter, found) = (new ClusterArbiter(), false);
        for (var second = 0; second < 20; second += 2)
        {
            if (second <= reportsUntil) arbiter.FindRivals(Node(2), other, TimeSpan.FromSeconds(second));
            found |= arbiter.FindRivals(Node(1), [1], TimeSpan.FromSeconds(second + 1)).Length > 0;
        }

        Assert.Equal(isRival, found);
    }

    [Fact]
    public void Servers_that_prefer_different_clusters_follow_the_first_record()
    {
        using var store = new ArchivedMember();
        var (first, second) = (Decide(1, own: 1), Decide(1, own: 2));
        Assert.False(first.HasLost || second.HasLost);

        store.Run(first.Write!);
        store.Run(second.Write!);

        Assert.Equal((null, false), Decide(1, own: 2));
        Assert.Equal((null, true), Decide(2, own: 2));

        (WriteRequest? Write, bool HasLost) Decide(int node, int own) =>
            ClusterArbiter.Decide([node], [[3 - node]], [own], store.Tree);
    }

    [Fact]
    public void The_larger_cluster_replaces_an_outdated_record()
    {
        using var store = new ArchivedMember();
        store.Run(new Create(ClusterArbiter.Record, "9"u8.ToArray(), Acl.Open));

        var write = Assert.IsType<SetData>(ClusterArbiter.Decide([1], [[2, 3]], own: [1], store.Tree).Write);

        Assert.Equal("2,3"u8.ToArray(), write.Data);
        Assert.Equal(0, write.Version);
    }

    [Theory]
    [InlineData("00")]
    [InlineData("FFFFFFFF01000000")]
    [InlineData("0200000001000000")]
    public void An_older_or_malformed_report_is_empty(string hex) =>
        Assert.True(ClusterReport.Parse(Convert.FromHexString(hex)) is { Servers: [], Nodes: [] });

    static Address Node(int port) => new("akka.tcp", "orders", "a", port);
}
