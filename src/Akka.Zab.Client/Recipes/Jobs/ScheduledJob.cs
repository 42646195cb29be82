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

    // The timestamp of this worker's creation, or of the last step that left its schedule in the record.
    private long _waitingSince = time.GetTimestamp();

    private volatile JobRun? _current;

    /// <summary>The job's last run while this worker leads; otherwise null. Any thread may read it.</summary>
    public JobRun? Current => _current;

    /// <summary>True to follow this worker's clock instead of the ensemble's.</summary>
    public bool UsesLocalClock { get; init; }

    /// <summary>Called when a run has ended or was abandoned, with the exception of the work if there is one.</summary>
    public Action<JobRun, Exception?>? Ended { get; init; }

    /// <summary>Called with the first skipped occurrence, and the one that runs in place of all since.</summary>
    public Action<DateTimeOffset, DateTimeOffset>? Skipped { get; init; }

    /// <summary>Called with the old and the new record when this worker's schedule has replaced another.</summary>
    public Action<JobRecord, JobRecord>? Rescheduled { get; init; }

    /// <summary>Called when a run lasts until the next is due. The result is disposed when the run ends.</summary>
    public Func<JobRun, IDisposable>? Overdue { get; init; }

    /// <summary>Called with a failure that is retried within the session.</summary>
    public Action<Exception>? Retrying { get; init; }

    /// <summary>Works in one session, until that ends or the call is cancelled.</summary>
    public async Task RunAsync(ZabClient zab, CancellationToken cancellationToken)
    {
        await zab.CreatePathAsync(path, CreateMode.Persistent, cancellationToken).ConfigureAwait(false);
        await new ZabElection(zab, Paths.Child(path, JobRecord.Election), worker)
            .RunWhileLeadingAsync((lead, stop) => LeadAsync(zab, lead, stop), cancellationToken).ConfigureAwait(false);
    }

    private async Task LeadAsync(ZabClient zab, Hold lead, CancellationToken stop)
    {
        var session = new SessionSource(zab);
        var retries = new RetryPolicy(RetryScope.Transient)
        {
            Report = failure =>
            {
                if (failure is not ConnectionLossException) Retrying?.Invoke(failure);
            },
        };
        var store = new JobStore(zab.Persistent, path, lead, retries);
        try
        {
            while (lead.IsHeld)
            {
                // A step is safe to repeat, because it starts from the stored record.
                await session.RetryAsync(_ => StepAsync(store, lead, stop), retries, stop).ConfigureAwait(false);
                retries.Reset();
            }
        }
        finally
        {
            _current = null;
        }
    }

    private async Task StepAsync(JobStore store, Hold lead, CancellationToken stop)
    {
        var askedAt = time.GetTimestamp();
        var ensembleNow = await store.GetTimeAsync(stop).ConfigureAwait(false);
        var record = await store.ReadAsync(stop).ConfigureAwait(false);
        var (localNow, readAt) = ReadClock();
        var now = UsesLocalClock ? localNow : ensembleNow;
        // The ensemble's time precedes its reply, whose delay must not date a changed schedule back.
        var waited = time.GetElapsedTime(_waitingSince, UsesLocalClock ? readAt : askedAt);
        // A test advances its clock before the first record exists. Elsewhere, the record may have been deleted.
        var since = record is null && !UsesLocalClock ? now : now - waited;
        var next = LacksOutcome(record)
            ? _unstored
            : planner.Plan(record, now, localNow, worker, lead.FencingToken, since);
        _current = (next ?? record)?.Last;
        if (next is null)
        {
            _waitingSince = readAt;
            await WaitAsync(planner.TimeToWait(record!, now, localNow), readAt, stop).ConfigureAwait(false);
            return;
        }
        // A start whose session ends before the reply is no crash of the work.
        if (next.Last?.State == RunState.Running) _unstored = next.With(RunState.Interrupted);
        if (!await store.TryWriteAsync(next).ConfigureAwait(false)) return;
        if (!planner.HasOtherSchedule(next)) _waitingSince = readAt;
        if (next.Last == record?.Last)
        {
            if (record is not null && planner.HasOtherSchedule(record)) Rescheduled?.Invoke(record, next);
            return;
        }
        if (next.Last is { State: RunState.Abandoned } abandoned) Ended?.Invoke(abandoned, null);
        // A retry that is given up ends its run for good.
        if (next.Last?.State == RunState.Failed && record?.Last?.RetryAt is not null) Ended?.Invoke(next.Last, null);
        if (next.Last is not { State: RunState.Running } run) return;
        if (planner.NextRun(record!) is var first && first < run.ScheduledAt) Skipped?.Invoke(first, run.ScheduledAt);
        var attempt = AttemptAsync(run, lead, stop);
        var untilNext = planner.NextRun(next with { After = now }) - now;
        var watching = Task.WhenAll(
            RecordStopAsync(store, next, lead, attempt, stop), ReportOverdueAsync(run, attempt, untilNext, readAt));
        var (outcome, failure) = await attempt.ConfigureAwait(false);
        _unstored = outcome == RunState.Failed
            ? planner.Fail(next, now + time.GetElapsedTime(readAt))
            : next.With(outcome);
        Ended?.Invoke(_unstored.Last!, failure);
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await store.TryWriteAsync(_unstored).ConfigureAwait(false);
    }

    /// <summary>Reads the time and its timestamp, again if a test has advanced the clock between the two.</summary>
    private (DateTimeOffset, long) ReadClock()
    {
        var (timestamp, now) = (time.GetTimestamp(), time.GetUtcNow());
        return time.GetElapsedTime(timestamp) < MinWait ? (now, timestamp) : (time.GetUtcNow(), time.GetTimestamp());
    }

    private bool LacksOutcome(JobRecord? record) =>
        record?.Last?.State is RunState.Running or RunState.Interrupted
        && _unstored != record && _unstored?.With(record.Last.State) == record;

    /// <summary>Records a shutdown at once: a process that exits before its run ends would count as crashed.</summary>
    private static async Task RecordStopAsync(
        JobStore store, JobRecord running, Hold lead, Task attempt, CancellationToken stop)
    {
        await attempt.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!attempt.IsCompleted && lead.IsHeld)
            await store.TryWriteAsync(running.With(RunState.Interrupted)).ConfigureAwait(false);
    }

    private async Task ReportOverdueAsync(JobRun run, Task attempt, TimeSpan limit, long since)
    {
        using var timer = new CancellationTokenSource();
        for (var at = time.GetTimestamp(); !attempt.IsCompleted; at = time.GetTimestamp())
        {
            var left = limit - time.GetElapsedTime(since, at);
            if (left <= TimeSpan.Zero) break;
            await Task.WhenAny(attempt, WaitAsync(left, at, timer.Token)).ConfigureAwait(false);
        }
        await timer.CancelAsync().ConfigureAwait(false);
        using var report = attempt.IsCompleted ? null : Overdue?.Invoke(run);
        await attempt.ConfigureAwait(false);
    }

    /// <summary>Waits for at most the given time; the caller then reads the clock again.</summary>
    private async Task WaitAsync(TimeSpan wait, long since, CancellationToken stop)
    {
        var delay = Task.Delay(wait < MinWait ? MinWait : wait > MaxWait ? MaxWait : wait, time, stop);
        // A test can advance its clock before the timer exists, which would then be late.
        if (time.GetElapsedTime(since) < MinWait) await delay.ConfigureAwait(false);
    }

    private async Task<(RunState, Exception?)> AttemptAsync(JobRun run, Hold lead, CancellationToken stop)
    {
        bool IsStopped() => stop.IsCancellationRequested || !lead.IsHeld;
        if (IsStopped()) return (RunState.Interrupted, null);
        try
        {
            await work(run, stop).ConfigureAwait(false);
            // Most loops simply return when their token is cancelled.
            return (stop.IsCancellationRequested ? RunState.Interrupted : RunState.Succeeded, null);
        }
        catch (Exception e)
        {
            return (IsStopped() ? RunState.Interrupted : RunState.Failed, e);
        }
    }
}
