using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Scenarios;

/// <summary>A job that is due every second, on three workers whose clocks are a year apart.</summary>
internal sealed class Schedule(Stage stage)
{
    private static readonly JobPlanner EverySecond =
        new(static after => DateTimeOffset.FromUnixTimeSeconds(after.ToUnixTimeSeconds() + 1));

    private readonly JobHistory _history = new(stage);
    private bool _isDone;

    public static async Task RunAsync(Stage stage)
    {
        var schedule = new Schedule(stage);
        await stage.AllAsync([schedule.WorkAsync(-365), schedule.WorkAsync(0), schedule.WorkAsync(365)]);
        await stage.NothingIsLeftAsync("/job/workers");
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
        _isDone |= stage.IsOver && process.GetUtcNow() - run.ScheduledAt < TimeSpan.FromSeconds(1);
        if (stage.Chance.Next(20) == 0) process.Die();
        return _history.PerformAsync(process, run, stop);
    }

    private sealed class SkewedClock(Process process, int days) : TimeProvider
    {
        public override long TimestampFrequency => process.TimestampFrequency;

        public override long GetTimestamp() => process.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => process.GetUtcNow().AddDays(days);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            process.CreateTimer(callback, state, dueTime, period);
    }
}
