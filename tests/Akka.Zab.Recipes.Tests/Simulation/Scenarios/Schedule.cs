using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Scenarios;

/// <summary>A job that is due every second, on three workers whose clocks are a year apart.</summary>
internal sealed class Schedule(Stage stage)
{
    private static readonly JobPlanner EverySecond =
        new(static after => DateTimeOffset.FromUnixTimeSeconds(after.ToUnixTimeSeconds() + 1));

    private readonly HashSet<DateTimeOffset> _abandoned = [];
    private Attempt? _last;
    private bool _isDone;

    public static async Task RunAsync(Stage stage)
    {
        var schedule = new Schedule(stage);
        stage.World.Invariants.Add(schedule.NoteAbandoned);
        await stage.AllAsync([schedule.WorkAsync(-365), schedule.WorkAsync(0), schedule.WorkAsync(365)]);
        await stage.NothingIsLeftAsync("/job/workers");
    }

    private static void Require(bool condition, string failure, JobRun run)
    {
        // The recipe would take an exception for a failed run.
        if (!condition) World.Current!.Fail(new InvalidOperationException($"{failure}: {run}"));
    }

    private async Task WorkAsync(int skewDays)
    {
        var place = new Place(stage);
        while (!_isDone)
        {
            var process = await place.ProcessAsync();
            using var restart = new CancellationTokenSource(TimeSpan.FromSeconds(stage.Chance.Next(1, 15)), process);
            var job = new ScheduledJob(
                "/job", process.Name, EverySecond, (run, stop) => PerformAsync(process, run, stop),
                new SkewedClock(process, skewDays));
            try
            {
                await job.RunAsync(process.Zab, restart.Token);
            }
            catch (Exception e) when (e is OperationCanceledException or SessionExpiredException
                || (e is ZabException && (process.IsGone || stage.HasExpired(process))))
            {
                stage.World.Note($"{process.Name} stops");
            }
        }
    }

    private Task PerformAsync(Process process, JobRun run, CancellationToken stop)
    {
        stage.World.Note($"{process.Name} runs {run.ScheduledAt.ToUnixTimeSeconds()}");
        Require(run.ScheduledAt <= process.GetUtcNow(), "A run is early", run);
        if (_last is { } last)
        {
            var hasExpired = stage.HasExpired(last.Process);
            var hasFinished = last.Work.IsCompletedSuccessfully;
            Require(run.ScheduledAt >= last.Run.ScheduledAt, "A run goes back in time", run);
            Require(run.FencingToken >= last.Run.FencingToken, "The token falls", run);
            Require(last.Work.IsCompleted || hasExpired, "Runs overlap", run);
            if (run.ScheduledAt == last.Run.ScheduledAt)
                Require(!hasFinished || hasExpired, "A finished run repeats", run);
            else
                Require(hasFinished || _abandoned.Contains(last.Run.ScheduledAt), "A run is lost", last.Run);
        }
        _isDone |= stage.IsOver && process.GetUtcNow() - run.ScheduledAt < TimeSpan.FromSeconds(1);
        if (stage.Chance.Next(20) == 0) process.Die();
        var work = Task.Delay(TimeSpan.FromMilliseconds(stage.Chance.Next(1, 1_500)), process, stop);
        _last = new Attempt(run, process, work);
        return work;
    }

    private void NoteAbandoned()
    {
        foreach (var server in stage.Ensemble.Servers)
        {
            if (server.Tree.TryGet("/job/last-run", out var znode) && znode.Data.AsSpan().IndexOf("Abandoned"u8) >= 0)
                _abandoned.Add(JobRecord.Parse(znode.Data)!.Last!.ScheduledAt);
        }
    }

    private sealed record Attempt(JobRun Run, Process Process, Task Work);

    private sealed class SkewedClock(Process process, int days) : TimeProvider
    {
        public override long TimestampFrequency => process.TimestampFrequency;

        public override long GetTimestamp() => process.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => process.GetUtcNow().AddDays(days);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            process.CreateTimer(callback, state, dueTime, period);
    }
}
