using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation;

/// <summary>Performs the runs of the job at <c>/job</c>, and checks each against the previous one.</summary>
internal sealed class JobHistory
{
    private readonly Stage _stage;
    private readonly HashSet<DateTimeOffset> _abandoned = [];
    private Attempt? _last;

    public JobHistory(Stage stage)
    {
        _stage = stage;
        stage.World.Invariants.Add(NoteAbandoned);
    }

    public static void Require(bool condition, string failure, JobRun run)
    {
        // The recipe would take an exception for a failed run.
        if (!condition) World.Current!.Fail(new InvalidOperationException($"{failure}: {run}"));
    }

    public Task PerformAsync(Process process, JobRun run, CancellationToken stop)
    {
        _stage.World.Note($"{process.Name} runs {run.ScheduledAt.ToUnixTimeSeconds()}");
        Require(run.ScheduledAt <= process.GetUtcNow(), "A run is early", run);
        if (_last is { } last)
        {
            var hasExpired = _stage.HasExpired(last.Process);
            var hasFinished = last.Work.IsCompletedSuccessfully;
            Require(run.ScheduledAt >= last.Run.ScheduledAt, "A run goes back in time", run);
            Require(run.FencingToken >= last.Run.FencingToken, "The token falls", run);
            Require(last.Work.IsCompleted || hasExpired, "Runs overlap", run);
            if (run.ScheduledAt == last.Run.ScheduledAt)
                Require(!hasFinished || hasExpired, "A finished run repeats", run);
            else
                Require(hasFinished || _abandoned.Contains(last.Run.ScheduledAt), "A run is lost", last.Run);
        }
        var work = Task.Delay(TimeSpan.FromMilliseconds(_stage.Chance.Next(1, 1_500)), process, stop);
        _last = new Attempt(run, process, work);
        return run.ScheduledAt.Second % 2 == 0 ? work : ReturnIfCancelledAsync(work);
    }

    private static async Task ReturnIfCancelledAsync(Task work) =>
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private void NoteAbandoned()
    {
        foreach (var server in _stage.Ensemble.Servers)
        {
            if (server.Tree.TryGet("/job/last-run", out var znode) && znode.Data.AsSpan().IndexOf("Abandoned"u8) >= 0)
                _abandoned.Add(JobRecord.Parse(znode.Data)!.Last!.ScheduledAt);
        }
    }

    private sealed record Attempt(JobRun Run, Process Process, Task Work);
}
