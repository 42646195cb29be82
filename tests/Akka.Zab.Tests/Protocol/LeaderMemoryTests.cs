using Akka.Zab.History;
using Akka.Zab.Protocol;

namespace Akka.Zab.Tests.Protocol;

/// <summary>The leader stays within its own memory and within that of its learners.</summary>
public sealed class LeaderMemoryTests : LeaderTest
{
    [Fact]
    public void Writes_wait_while_the_leaders_own_journal_is_too_far_behind()
    {
        Settings = Settings with { MaxBehind = 15_000, MaxOutstandingBytes = 1000 };
        Elect();
        Serve(1, 2);
        OpenSession();
        foreach (var path in (string[])["/a", "/b"])
        {
            Submit(Self, Create(path, 10_000));
            var zxid = Given<AppendBatch>().Batch.LastZxid;
            Acknowledge(1, zxid);
            Acknowledge(2, zxid);
            Assert.Equal(zxid, Status().LastCommitted);
        }

        Submit(Self, Create("/c", 10_000));
        ExpectNothing(Journal);
        MakeDurable();
        Given<AppendBatch>();
    }

    [Fact]
    public void A_learner_is_disconnected_when_it_is_further_behind_than_its_own_memory_allows_and_its_tree_limit_still_counts()
    {
        Elect();
        Serve(1, 2);
        From(2, new MemoryLimits(Link(2), Number(2), 500_000, 15_000));
        OpenSession();
        foreach (var (path, learners) in ((string, int)[])[("/a", 2), ("/b", 1)])
        {
            Submit(Self, Create(path, 10_000));
            var zxid = Given<AppendBatch>().Batch.LastZxid;
            MakeDurable();
            Acknowledge(1, zxid);
            Assert.Equal(learners, Status().Learners);
        }

        Time.Advance(Settings.Tick / 2);
        Assert.Equal(500_000, Status().MaxTreeBytes);
    }

    [Fact]
    public void The_lowest_limit_counts_until_its_server_reports_another_or_is_removed()
    {
        var limit = new TreeLimit(self: 3, own: 100);
        limit.Report(1, 50);
        limit.Report(2, 70);
        Assert.Equal((50, 1), limit.Lowest);
        limit.Report(1, 200);
        Assert.Equal((70, 2), limit.Lowest);
        limit.Retain(server => server != 2);
        Assert.Equal((100, 3), limit.Lowest);
    }
}
