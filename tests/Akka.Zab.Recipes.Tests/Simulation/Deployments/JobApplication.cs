using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests.Simulation.Deployments;

/// <summary>Runs a job every ten seconds. Each revision moves the schedule by 100 ms.</summary>
internal sealed class JobApplication(Stage stage) : IApplication
{
    private const int Period = 10_000, Shift = 100;

    private readonly Dictionary<int, DateTimeOffset> _deployedAt = [];
    private readonly JobHistory _history = new(stage);
    private Pod? _lastWorker;

    public string[] Parents => ["/job/workers"];

    public long Pause => 0;

    public Task RunAsync(Pod pod, Process process, CancellationToken stop)
    {
        // The servers' clock counts whole milliseconds.
        _deployedAt.TryAdd(pod.Revision, DateTimeOffset.FromUnixTimeMilliseconds(stage.World.Now / 1000));
        _lastWorker = null;
        var planner = new JobPlanner(after => Next(after, pod.Revision));
        return new ScheduledJob("/job", pod.Name, planner, PerformAsync, process).RunAsync(process.Zab, stop);

        Task PerformAsync(JobRun run, CancellationToken token)
        {
            var revision = (int)(run.ScheduledAt.ToUnixTimeMilliseconds() % Period / Shift);
            JobHistory.Require(run.ScheduledAt >= _deployedAt[revision], "A run predates its schedule", run);
            if (revision == pod.Revision) _lastWorker = pod;
            return _history.PerformAsync(process, run, token);
        }
    }

    public bool IsSettled(IReadOnlyList<Pod> pods) => pods.Contains(_lastWorker);

    private static DateTimeOffset Next(DateTimeOffset after, int revision)
    {
        var time = after.ToUnixTimeMilliseconds() + Period;
        return DateTimeOffset.FromUnixTimeMilliseconds(time - ((time - (revision * Shift)) % Period));
    }
}
