using Akka.Zab.Archive;

namespace Akka.Zab.Tests.Archive;

/// <summary>Followers that pause, lag or restart. ZAB_RESTORE_SEEDS sets the number of runs.</summary>
public sealed class LateArrivalTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "System")]
    public void All_servers_that_answer_for_a_time_give_its_state(bool hasSteps)
    {
        for (var seed = 0; seed < RestorePropertyTests.Seeds; seed++)
            Run(seed, hasSteps);
    }

    [Fact]
    public void A_late_first_batch_of_a_new_ensemble_is_no_clock_step()
    {
        using ArchivedMember leader = new(), follower = new();
        leader.Write();
        follower.Step(TimeSpan.FromSeconds(3));

        follower.Follow(leader);
        follower.Step(TimeSpan.FromSeconds(40));

        var clock = RunClock.Load(ArchiveRun.List(follower.Settings.Folder)[0].Path)!;
        Assert.Equal(leader.Tree.LastZxid, clock.LastZxid);
        Assert.Empty(clock.Steps);
    }

    [Fact]
    public void The_steps_that_release_0_4_recorded_for_a_pause_are_ignored()
    {
        using var server = new ArchivedMember();
        server.Step();
        var start = server.Clock.GetUtcNow();
        var (first, second, third) = (WriteAfter(0), WriteAfter(1), WriteAfter(8));
        server.Kill();
        var (run, at) = (ArchiveRun.List(server.Settings.Folder)[0].Path, start.ToUnixTimeMilliseconds());
        var clock = new RunClock(third, at + 9000);
        clock.Steps.Add(new ClockStep(first, at, at + 9000, at - 8000, at + 1000, false));
        clock.Steps.Add(new ClockStep(second, at + 1000, at + 1000, at + 9000, at + 9000, false));
        clock.Save(run, syncs: false);

        Assert.Equal(second, server.Reader.ZxidAt(start.AddSeconds(3)));

        long WriteAfter(int seconds)
        {
            server.Clock.Advance(TimeSpan.FromSeconds(seconds));
            return server.Run(new Client.SetData("/", [1], -1));
        }
    }

    private static void Run(int seed, bool hasSteps)
    {
        var random = new Random(seed);
        using ArchivedMember leader = new(), paused = new(), lagging = new(), restarted = new();
        ArchivedMember[] servers = [leader, paused, lagging, restarted];
        Array.ForEach(servers, static server => server.Step());
        List<(DateTimeOffset Time, long Zxid)> moments = [];
        for (var left = 25; left >= 0; left--)
        {
            if (hasSteps && moments.Count > 0 && random.Next(8) == 0)
                leader.ClockError = TimeSpan.FromSeconds(random.GetItems<int>([-86_400, -30, -3, 0, 3, 200], 1)[0]);
            leader.Write();
            leader.Step();
            lagging.Step();
            foreach (var follower in servers[1..].Where(_ => left == 0 || random.Next(3) == 0))
                CatchUp(follower);
            Pass();
            moments.Add((leader.Time.GetUtcNow(), leader.Tree.LastZxid));
            Pass();
        }

        foreach (var (time, expected) in moments.SkipLast(1))
        {
            var answers = Array.ConvertAll(servers, server => ZxidAt(server, time));
            Assert.True(
                answers.All(answer => answer == expected || (hasSteps && answer is null)),
                $"Seed {seed}, {time:O}: [{string.Join(',', answers)}] for {expected}");
        }

        void Pass()
        {
            var time = TimeSpan.FromMilliseconds(random.Next(1, 9000));
            Array.ForEach(servers, server => server.Clock.Advance(time));
        }

        void CatchUp(ArchivedMember follower)
        {
            follower.Follow(leader);
            if (follower == restarted)
            {
                follower.Kill();
                follower.Start();
            }

            follower.Step();
        }

        static long? ZxidAt(ArchivedMember server, DateTimeOffset time)
        {
            try
            {
                return server.Reader.ZxidAt(time);
            }
            catch (NotArchivedException)
            {
                return null;
            }
        }
    }
}
