using System.Text;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Locks;

namespace Akka.Zab.Pages.Tests.Locks;

public sealed class SharedWorkTests
{
    [Fact]
    public void Partitions_show_by_their_holders_and_not_as_groups()
    {
        var scene = new Scene().Create("/w/assignment", data: "partitions 6\n0-2 a\n3-5 b\n")
            .Create("/w/workers/a", 1).Create("/w/workers/b", 2)
            .Enqueue("/w/coordinator", 1, Library.Zab, Request.Lead);
        foreach (var partition in new[] { 4, 0, 1, 2 }) scene.Create($"/w/owners/{partition}", 1, "a");
        var board = scene.Board();

        var set = Assert.Single(board.Work.Partitions);
        Assert.Equal(
            ["a: 0–2, 4", "b: "], set.Owners.Select(one => $"{one.Name}: {SharedWork.Ranges(one.Partitions)}"));
        Assert.Equal([3, 5], set.Unowned);
        Assert.Equal("1 workload is partitioned.", board.HeadingFor(null).More);
        Assert.StartsWith("Its partitions of /w", Assert.Single(board.ExpiryEffects(1)));
    }

    [Fact]
    public void A_queues_claims_are_not_members_of_a_group()
    {
        var item = $"100-{0:D15}-{1:x32}-";
        var board = new Scene().Sequential("/q/claims", 1, item).Sequential("/q/claims", 1, item)
            .Sequential("/q/claims", 2, item).Create("/services/claims/web-1", 3).Board();

        Assert.Equal("/services/claims", Assert.Single(board.Groups).Path);
        Assert.Equal(["The queue /q delivers 2 claimed items again."], board.ExpiryEffects(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_jobs_last_run_shows_unless_its_acl_hides_it(bool isSecret)
    {
        var run = new JobRun(DateTimeOffset.UnixEpoch, RunState.Failed, "a", 1);
        var record = Encoding.UTF8.GetString(new JobRecord(run.ScheduledAt, run).ToBytes());
        var board = new Scene().Create("/j/last-run", 0, record, isSecret)
            .Enqueue("/j/workers", 1, Library.Zab, Request.Lead).Board();

        Assert.Equal(isSecret ? null : run, board.Work.Jobs.SingleOrDefault()?.Last);
        Assert.Equal(isSecret ? 1 : 0, board.Queues.Length);
    }

    [Fact]
    public void A_job_shows_its_next_attempt_or_its_earlier_failures()
    {
        var now = DateTimeOffset.UnixEpoch;
        var run = new JobRun(now, RunState.Failed, "a", 1);

        Assert.Null(new Job("/j", run, []).Retries(now));
        Assert.Equal("after 2 failed attempts", new Job("/j", run with { Failures = 2 }, []).Retries(now));
        Assert.StartsWith("retry at 00:05", new Job("/j", run with { RetryAt = now.AddMinutes(5) }, []).Retries(now));
    }
}
