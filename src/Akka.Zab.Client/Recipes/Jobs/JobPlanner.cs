namespace Akka.Zab.Client.Recipes;

/// <summary>Decides the next step of a scheduled job, without I/O.</summary>
/// <param name="next">Returns the first occurrence after a time.</param>
internal sealed class JobPlanner(Func<DateTimeOffset, DateTimeOffset> next)
{
    /// <summary>A run that kills its process must not do so to every worker forever.</summary>
    public const int MaxCrashes = 3;

    /// <summary>How often a failed run is retried. The pauses double, and add up to 21 minutes.</summary>
    public const int MaxRetries = 8;

    private static readonly TimeSpan FirstRetryPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan ClockRecheck = TimeSpan.FromSeconds(5);

    /// <summary>False if a failed run is final.</summary>
    public bool Retries { get; init; } = true;

    /// <summary>The time of the next run, which may have passed.</summary>
    public DateTimeOffset NextRun(JobRecord record) => next(record.After);

    /// <summary>
    /// Returns the time to wait for the next run or retry. The ensemble's clock may be behind and corrected at any
    /// moment, so the wait is shorter if the record or the worker's clock is ahead of it.
    /// </summary>
    public TimeSpan TimeToWait(JobRecord record, DateTimeOffset now, DateTimeOffset localNow)
    {
        var due = record.Last?.RetryAt ?? NextRun(record);
        var wait = due - (now > record.After ? now : record.After);
        // The worker's clock may be the wrong one, which must not cause a busy loop.
        var localWait = due - localNow > ClockRecheck ? due - localNow : ClockRecheck;
        return wait < localWait ? wait : localWait;
    }

    /// <summary>Returns the record to store, or null to wait. If its run is running, the worker starts it.</summary>
    /// <param name="record">The stored record; null for a new job, which has no missed runs.</param>
    /// <param name="now">The ensemble's time.</param>
    /// <param name="localNow">The worker's time.</param>
    /// <param name="worker">The worker's id.</param>
    /// <param name="token">The worker's fencing token.</param>
    /// <param name="since">Since when the worker has waited to apply its schedule; null for now.</param>
    public JobRecord? Plan(
        JobRecord? record, DateTimeOffset now, DateTimeOffset localNow, string worker, long token,
        DateTimeOffset? since = null)
    {
        var start = since < now ? since.Value : now;
        if (record is null) return From(start, null);
        if (record.Last is { State: RunState.Running or RunState.Interrupted } last)
        {
            var crashes = last.Crashes + (last.State == RunState.Running ? 1 : 0);
            return crashes < MaxCrashes ? Repeat(last with { Crashes = crashes }) : record.With(RunState.Abandoned);
        }
        // A record from a clock that was far ahead would suppress runs. One slow clock is no proof of that.
        if (record.After - now > MaxClockSkew && record.After - localNow > MaxClockSkew)
            return From(now, record.Last);
        if (HasOtherSchedule(record)) return From(TimeOfChange(record, start, now), record.Last);
        if (record.Last is { RetryAt: { } retryAt } failed)
        {
            if (!MayRetry(record, retryAt > now ? retryAt : now)) return record.With(RunState.Failed);
            return retryAt <= now || retryAt <= record.After
                ? Repeat(failed with { Failures = failed.Failures + 1 })
                : null;
        }
        if (NextRun(record) > now) return record.Next is null ? From(record.After, record.Last) : null;
        var due = Latest(record.After, now);
        return From(due, due == record.Last?.ScheduledAt ? record.Last : new(due, RunState.Running, worker, token));

        JobRecord Repeat(JobRun run) =>
            (record with { Last = run with { Worker = worker, FencingToken = token, Attempt = run.Attempt + 1 } })
            .With(RunState.Running);
    }

    /// <summary>Returns the record of a run that has just failed, with the time of its retry if it gets one.</summary>
    public JobRecord Fail(JobRecord running, DateTimeOffset now)
    {
        var failures = running.Last!.Failures;
        if (failures >= MaxRetries) return running.With(RunState.Failed);
        var retryAt = now + (FirstRetryPause * Math.Pow(2, failures));
        return running.With(RunState.Failed, MayRetry(running, retryAt) ? retryAt : null);
    }

    /// <summary>True if the record was written for another schedule. In one of 0.4, only the last run tells.</summary>
    public bool HasOtherSchedule(JobRecord record) => record.Next is { } expected
        ? expected != NextRun(record)
        : record.Last is { } last && !Occurs(last.ScheduledAt);

    private DateTimeOffset TimeOfChange(JobRecord record, DateTimeOffset start, DateTimeOffset now)
    {
        // A schedule that made progress while this worker waited has covered that time.
        var change = record.After < start ? start : record.After < now ? now : record.After;
        // An occurrence of both schedules is due whichever applies.
        return record.Next is { } missed && missed > record.After && missed <= change && Occurs(missed)
            ? missed.AddTicks(-1)
            : change;
    }

    private bool MayRetry(JobRecord record, DateTimeOffset time) => Retries && time < NextRun(record);

    private bool Occurs(DateTimeOffset time) => next(time.AddTicks(-1)) == time;

    private JobRecord From(DateTimeOffset after, JobRun? last) => new(after, last, next(after));

    /// <summary>Finds the last occurrence up to now by bisection, because an outage can span millions.</summary>
    private DateTimeOffset Latest(DateTimeOffset after, DateTimeOffset now)
    {
        for (var end = now; next(next(after)) <= now;)
        {
            var middle = after.AddTicks((end - after).Ticks / 2);
            if (next(middle) <= now) after = middle;
            else end = middle;
        }
        return next(after);
    }
}
