namespace Akka.Zab.Client.Recipes;

/// <summary>One worker of a scheduled job. The leader among the workers runs each occurrence and records it.</summary>
/// <param name="path">The job's znode.</param>
/// <param name="worker">This worker's id.</param>
/// <param name="planner">The schedule.</param>
/// <param name="work">Performs a run.</param>
/// <param name="time">This worker's clock.</param>
internal sealed class ScheduledJob(
    string path, string worker, JobPlanner planner, Func<JobRun, CancellationToken, Task> work, TimeProvider time)
{
    // Timers drift and clocks are corrected, so a long wait is split.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(10);

    // An outcome outlives the session that failed to store it.
    private JobRecord? _unstored;

    /// <summary>True to follow this worker's clock instead of the ensemble's.</summary>
    public bool UsesLocalClock { get; init; }

    /// <summary>Called when a run has ended or was abandoned, with the exception of the work if there is one.</summary>
    public Action<JobRun, Exception?>? Ended { get; init; }

    /// <summary>Called with the first skipped occurrence, and the one that runs in place of all since.</summary>
    public Action<DateTimeOffset, DateTimeOffset>? Skipped { get; init; }

    /// <summary>Works in one session, until that ends or the call is cancelled.</summary>
    public async Task RunAsync(ZabClient zab, CancellationToken cancellationToken)
    {
        await zab.CreatePathAsync(path, CreateMode.Persistent, cancellationToken).ConfigureAwait(false);
        await new ZabElection(zab, Paths.Child(path, JobRecord.Election), worker)
            .RunWhileLeadingAsync((lead, stop) => LeadAsync(zab, lead, stop), cancellationToken).ConfigureAwait(false);
    }

    private async Task LeadAsync(ZabClient zab, Hold lead, CancellationToken stop)
    {
        var store = new JobStore(zab.Persistent, path, lead);
        while (lead.IsHeld)
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                await StepAsync(store, lead, stop).ConfigureAwait(false);
            }
            catch (ConnectionLossException)
            {
                // Each step starts from the stored record.
            }
        }
    }

    private async Task StepAsync(JobStore store, Hold lead, CancellationToken stop)
    {
        var ensembleNow = await store.GetTimeAsync(stop).ConfigureAwait(false);
        var record = await store.ReadAsync(stop).ConfigureAwait(false);
        var (localNow, readAt) = (time.GetUtcNow(), time.GetTimestamp());
        var now = UsesLocalClock ? localNow : ensembleNow;
        var next = _unstored is not null && _unstored.With(RunState.Running) == record
            ? _unstored
            : planner.Plan(record, now, localNow, worker, lead.FencingToken);
        if (next is null)
        {
            await WaitAsync(planner.NextRun(record!) - now, readAt, stop).ConfigureAwait(false);
            return;
        }
        // A start whose session ends before the reply is no crash of the work.
        if (next.Last?.State == RunState.Running) _unstored = next.With(RunState.Interrupted);
        if (!await store.TryWriteAsync(next).ConfigureAwait(false) || next.Last == record?.Last) return;
        if (next.Last is { State: RunState.Abandoned } abandoned) Ended?.Invoke(abandoned, null);
        if (next.Last is not { State: RunState.Running } run) return;
        if (planner.NextRun(record!) is var first && first < run.ScheduledAt) Skipped?.Invoke(first, run.ScheduledAt);
        var (outcome, failure) = await AttemptAsync(run, lead, stop).ConfigureAwait(false);
        _unstored = next.With(outcome);
        Ended?.Invoke(_unstored.Last!, failure);
        await store.TryWriteAsync(_unstored).ConfigureAwait(false);
    }

    private async Task WaitAsync(TimeSpan wait, long since, CancellationToken stop)
    {
        var delay = Task.Delay(wait < MinWait ? MinWait : wait > MaxWait ? MaxWait : wait, time, stop);
        // A test can advance its clock before the timer exists.
        if (time.GetElapsedTime(since) < wait) await delay.ConfigureAwait(false);
    }

    private async Task<(RunState, Exception?)> AttemptAsync(JobRun run, Hold lead, CancellationToken stop)
    {
        bool IsStopped() => stop.IsCancellationRequested || !lead.IsHeld;
        if (IsStopped()) return (RunState.Interrupted, null);
        try
        {
            await work(run, stop).ConfigureAwait(false);
            return (RunState.Succeeded, null);
        }
        catch (Exception e)
        {
            return (IsStopped() ? RunState.Interrupted : RunState.Failed, e);
        }
    }
}
