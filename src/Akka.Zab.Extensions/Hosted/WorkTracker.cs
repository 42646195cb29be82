using System.Diagnostics;
using Akka.Zab.Client;
using Akka.Zab.Client.Diagnostics;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions;

/// <summary>Counts the running and the overdue work of one service, for its shutdown, health and metrics.</summary>
internal sealed class WorkTracker(string recipe, string path)
{
    public const string Succeeded = "succeeded", Failed = "failed", Stopped = "stopped", Abandoned = "abandoned";

    // A refused service retries every second, and one that waits for its turn reports no success.
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private TaskCompletionSource? _idle;
    private int _running;
    private int _overdue;
    private volatile Tuple<string, long>? _refusal;

    public string Path => path;

    public bool IsOverdue => Volatile.Read(ref _overdue) > 0;

    /// <summary>Why the servers keep this process from taking part; null if they do not.</summary>
    public string? Refusal =>
        _refusal is var (reason, at) && Stopwatch.GetElapsedTime(at) < RefusalLifetime ? reason : null;

    /// <summary>Returns the last run of a job that this process leads; otherwise null.</summary>
    public Func<JobRun?> LastRun { get; set; } = static () => null;

    /// <summary>Describes that run if it has failed, and has not succeeded since; otherwise null.</summary>
    public (bool IsRetried, string Text)? Failure => LastRun() switch
    {
        { RetryAt: { } retryAt } run =>
            (true, $"Attempt {run.Attempt} of {Describe(run)} has failed. The next starts at {retryAt:u}."),
        { State: RunState.Running, Failures: > 0 } run =>
            (true, $"Attempt {run.Attempt} of {Describe(run)} is running after a failure."),
        { State: RunState.Failed } run =>
            (false, $"Attempt {run.Attempt} of {Describe(run)} was the last, and failed."),
        _ => null,
    };

    /// <summary>Completes when no work runs.</summary>
    public Task Idle => Volatile.Read(ref _idle)?.Task ?? Task.CompletedTask;

    private TagList Tags => new() { { "zab.recipe", recipe }, { "zab.path", path } };

    /// <summary>Publishes zeros, because an alert cannot see a counter's first increase otherwise.</summary>
    public void Publish()
    {
        Instruments.ActiveWork.Add(0, Tags);
        Instruments.OverdueWork.Add(0, Tags);
        foreach (var outcome in (string[])[Succeeded, Failed, Stopped, Abandoned]) Count(outcome, 0);
    }

    /// <summary>Notes a failed attempt to take part, if only an operator can remove its cause.</summary>
    public void Observe(Exception failure)
    {
        if (failure is ZabException && RetryRules.ScopeOf(failure) == RetryScope.All)
            _refusal = Tuple.Create(failure.Message, Stopwatch.GetTimestamp());
    }

    public void Count(string outcome, int runs = 1)
    {
        var tags = Tags;
        tags.Add("zab.work.outcome", outcome);
        Instruments.WorkRuns.Add(runs, tags);
    }

    public IDisposable MarkRunning() => new Mark(change =>
    {
        Instruments.ActiveWork.Add(change, Tags);
        lock (_lock)
        {
            if (_running == 0) _idle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _running += change;
            if (_running == 0) _idle!.SetResult();
        }
    });

    public IDisposable MarkOverdue() => new Mark(change =>
    {
        Instruments.OverdueWork.Add(change, Tags);
        Interlocked.Add(ref _overdue, change);
    });

    private string Describe(JobRun run) => $"the run of {path} for {run.ScheduledAt:u}";

    private sealed class Mark : IDisposable
    {
        private readonly Action<int> _add;

        public Mark(Action<int> add)
        {
            _add = add;
            add(1);
        }

        public void Dispose() => _add(-1);
    }
}
