using System.Text;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Partitions;

/// <summary>The coordinator's decisions, and their stored form.</summary>
public class PartitionBalancerTests
{
    [Fact]
    public void Shares_are_even_and_no_even_assignment_needs_fewer_moves()
    {
        var random = new Random(1);
        for (var count = 1; count <= 40; count++)
        {
            var previous = PartitionAssignment.Empty(count);
            for (var round = 0; round < 20; round++)
            {
                string[] live = [.. random.GetItems(["a", "b b", " c", "ä", "0-1", "f"], 5).Distinct()];
                var next = PartitionAssignment.Parse(PartitionBalancer.Next(previous, live, []).ToBytes())!;

                Assert.Equal(Enumerable.Range(0, count), live.SelectMany(name => next.Shares[name]).Order());
                var (least, extra) = Math.DivRem(count, live.Length);
                Assert.All(next.Shares.Values, share => Assert.InRange(share.Length, least, least + 1));
                var had = live.ToDictionary(name => name, name => previous.Shares.GetValueOrDefault(name, []));
                var mostKept = had.Values.Sum(share => Math.Min(share.Length, least))
                    + Math.Min(extra, had.Values.Count(share => share.Length > least));
                Assert.Equal(mostKept, live.Sum(name => had[name].Intersect(next.Shares[name]).Count()));
                previous = next;
            }
        }
    }

    [Theory]
    [InlineData("a b", "c", "0-1 a|2-3 b|4-5 c|")]
    [InlineData("a b d", "c", "0-1 a|2-3 b|4-5 d|")]
    [InlineData("a", "c", "0-3 a|4-5 c|")]
    public void An_absent_workers_share_stays_whole(string live, string absent, string expected)
    {
        var previous = PartitionAssignment.Parse("partitions 6\n0-1 a\n2-3 b\n4-5 c\n"u8.ToArray())!;
        var next = PartitionBalancer.Next(previous, live.Split(' '), [absent]);
        Assert.Equal("partitions 6|" + expected, Encoding.UTF8.GetString(next.ToBytes()).Replace('\n', '|'));
    }

    [Theory]
    [InlineData(""), InlineData("partitions 0"), InlineData("partitions 2000000000"), InlineData("partitions 2\n0")]
    [InlineData("partitions 2\n0-2 a"), InlineData("partitions 2\n1-0 a"), InlineData("partitions 2\n-1 a")]
    [InlineData("partitions 2\n0 a\n0 b"), InlineData("partitions 2\n0 a\n1 a")]
    public void Invalid_data_is_no_assignment(string text) =>
        Assert.Null(PartitionAssignment.Parse(Encoding.UTF8.GetBytes(text)));

    [Fact]
    public void The_most_partitions_of_a_thousand_workers_fit_in_one_request()
    {
        var shares = Enumerable.Range(0, PartitionAssignment.MaxCount).GroupBy(partition => partition % 1000)
            .ToDictionary(share => $"{share.Key,255}", share => share.ToArray());
        var absences = WorkerAbsences.Parse(null).Next(shares.Keys, long.MaxValue, TimeSpan.FromSeconds(1));
        var assignment = new PartitionAssignment(PartitionAssignment.MaxCount, shares);
        Assert.InRange(assignment.ToBytes().Length + absences.ToBytes().Length, 0, 1_000_000);
    }

    [Fact]
    public void Grace_periods_continue_from_their_stored_start()
    {
        var grace = TimeSpan.FromMilliseconds(100);
        var next = WorkerAbsences.Parse("900 ended\n950 kept\n950 back\n9999 future\nx new"u8.ToArray())
            .Next(["ended", "kept", "future", "new"], 1000, grace);
        Assert.Equal("1000 future\n950 kept\n1000 new\n", Encoding.UTF8.GetString(next.ToBytes()));
        Assert.Equal(grace / 2, next.UntilFirstEnds(1000, grace));
    }
}
