using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// Keeps the <see cref="RunClock"/> of the run that is being written, by comparing the times of its batches with this
/// server's monotonic clock. For one thread.
/// </summary>
/// <param name="settings">The archive's settings.</param>
/// <param name="run">The run's folder.</param>
/// <param name="clock">What is known so far.</param>
/// <param name="startsNow">True if the clock's last time is the present.</param>
internal sealed class ClockRecorder(ArchiveSettings settings, string run, RunClock clock, bool startsNow)
{
    // A slow commit looks like a step back. So a smaller step counts only if this server's clock made it too.
    private const long SlowCommit = 5000;

    private readonly Instant opened = Instant.Now(settings.Time);
    private readonly long confirmedBefore = clock.Confirmed;
    private Instant? lastArrival = startsNow ? Instant.Now(settings.Time) : null;
    private (QuorumState Quorum, long Timestamp, long Time)? unconfirmed;
    private long? savedAt;

    public RunClock Clock => clock;

    /// <summary>Examines a batch, and returns the step before it, if any.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="arrival">When it was committed; null if it comes from a journal.</param>
    public ClockStep? Add(TxnBatch batch, Instant? arrival)
    {
        // After a power failure the clock's file can be ahead of the segments.
        if (batch.LastZxid <= clock.LastZxid)
            return null;
        var steps = clock.Steps.Count;
        var (elapsed, tolerance) = arrival is { } at ? Measure(at) : (null, RunClock.Jitter);
        clock.Add(batch.LastZxid, Segment.StampOf(batch.Bytes), elapsed, tolerance);
        lastArrival = arrival;
        if (clock.Steps.Count == steps)
            return null;
        (unconfirmed, savedAt) = (null, null);
        return clock.Steps[^1];
    }

    /// <summary>Notes that all of the work is in the run, and saves the clock if that is due.</summary>
    /// <param name="work">The work.</param>
    /// <param name="isLast">True if the writer stops.</param>
    public void Observe(ArchiveWork work, bool isLast = false)
    {
        var wasCutOff = clock.IsCutOff;
        clock.IsCutOff = !work.Quorum.IsServing && (wasCutOff || work.Quorum.IsCutOff(settings.Time));
        // While a step back is open, this server's clock says nothing about the leader's.
        if (work.Quorum.IsServing && (lastArrival is not null || clock.Setback is null))
            Confirm(work.Quorum, work.TakenAt);
        if (isLast || clock.IsCutOff != wasCutOff || (work.Flushed is not null && clock.Setback is not null)
            || savedAt is not { } at || settings.Time.GetElapsedTime(at) >= ArchiveWriter.SyncDelay)
        {
            // Measured steps cannot be recovered from the segments.
            clock.Save(run, syncs: settings.IsBackup || clock.Steps.Count > 0);
            savedAt = settings.Time.GetTimestamp();
        }
    }

    private (long? Elapsed, long Tolerance) Measure(Instant arrival)
    {
        var since = lastArrival ?? opened;
        var elapsed = Between(since, arrival);
        var hasOwnStep = Math.Abs(arrival.WallClock - since.WallClock - elapsed) > RunClock.Jitter;
        if (lastArrival is not null)
            return (Math.Max(0, elapsed), hasOwnStep ? RunClock.Jitter : SlowCommit);
        // The clock at the start stands in for the previous batch, unless it may have been the wrong one.
        var pause = opened.WallClock + elapsed - clock.Last;
        if (hasOwnStep && arrival.WallClock >= opened.WallClock + elapsed && pause >= 0 && clock.Setback is null)
            return (pause, RunClock.Jitter);
        if (hasOwnStep && arrival.WallClock >= Math.Max(clock.Last, confirmedBefore))
            clock.Confirmed = Math.Min(clock.Confirmed, confirmedBefore);
        return (null, RunClock.Jitter);
    }

    /// <summary>A time counts once the server has stayed in the quorum for as long as a cut can go unnoticed.</summary>
    private void Confirm(QuorumState quorum, Instant now)
    {
        var steady = lastArrival is { } arrival
            ? clock.Last + Between(arrival, now)
            : opened.WallClock + Between(opened, now);
        // The earlier of the two clocks claims less.
        clock.Seen = Math.Min(steady, now.WallClock);
        if (unconfirmed?.Quorum != quorum || settings.CutOffDelay == TimeSpan.Zero)
            unconfirmed = (quorum, now.Timestamp, clock.Seen);
        var (_, timestamp, time) = unconfirmed.Value;
        if (settings.Time.GetElapsedTime(timestamp, now.Timestamp) < settings.CutOffDelay)
            return;
        clock.Confirmed = Math.Max(clock.Confirmed, time);
        unconfirmed = (quorum, now.Timestamp, clock.Seen);
    }

    private long Between(Instant from, Instant to) =>
        (long)settings.Time.GetElapsedTime(from.Timestamp, to.Timestamp).TotalMilliseconds;
}
