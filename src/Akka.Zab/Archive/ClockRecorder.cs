using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// Keeps the <see cref="RunClock"/> of the run that is being written. This server's clocks only say until when an idle
/// run was current. For one thread.
/// </summary>
/// <param name="settings">The archive's settings.</param>
/// <param name="time">This server's clocks.</param>
/// <param name="run">The run's folder.</param>
/// <param name="clock">What is known so far.</param>
/// <param name="startsNow">True if the clock's last time is the present.</param>
internal sealed class ClockRecorder(
    ArchiveSettings settings, TimeProvider time, string run, RunClock clock, bool startsNow)
{
    private readonly Instant opened = Instant.Now(time);
    private readonly long confirmedBefore = clock.Confirmed;
    private readonly long? ownStart = startsNow ? clock.LastZxid : null;
    private Instant? lastArrival = startsNow ? Instant.Now(time) : null;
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
        var stamp = Segment.StampOf(batch.Bytes);
        // The clock of a new leader may differ from its predecessor's, but the first leader has none.
        var isNextLeader = clock.LastZxid != 0 && Zxid.Epoch(batch.LastZxid) != Zxid.Epoch(clock.LastZxid);
        if (clock.LastZxid == ownStart && !isNextLeader)
            clock.StartBefore(stamp);
        // What this process has confirmed is no evidence against a stamp, because the batch may only be late.
        if (lastArrival is not null || arrival is not { } at || !HasSteppedIntoRun(at))
            clock.Confirmed = Math.Min(clock.Confirmed, confirmedBefore);
        clock.Add(batch.LastZxid, stamp, ClockMark.Read(batch));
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
        clock.IsCutOff = !work.Quorum.IsServing && (wasCutOff || work.Quorum.IsCutOff(time));
        // While a step back is open, this server's clock says nothing about the leader's.
        if (work.Quorum.IsServing && (lastArrival is not null || clock.Setback is null))
            Confirm(work.Quorum, work.TakenAt);
        if (isLast || clock.IsCutOff != wasCutOff || (work.Flushed is not null && clock.Setback is not null)
            || savedAt is not { } at || time.GetElapsedTime(at) >= ArchiveWriter.SyncDelay)
        {
            Save();
        }
    }

    public void Save()
    {
        // A step between two leaders cannot always be recovered from the segments.
        clock.Save(run, syncs: settings.IsBackup || clock.Steps.Count > 0);
        savedAt = time.GetTimestamp();
    }

    /// <summary>True if this server's clock was set back since the start, to a time that the run had reached.</summary>
    private bool HasSteppedIntoRun(Instant now) => now.WallClock < Math.Max(clock.Last, confirmedBefore)
        && now.WallClock < opened.WallClock + Between(opened, now) - ClockMark.Jitter;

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
        var (_, timestamp, seen) = unconfirmed.Value;
        if (time.GetElapsedTime(timestamp, now.Timestamp) < settings.CutOffDelay)
            return;
        clock.Confirmed = Math.Max(clock.Confirmed, seen);
        unconfirmed = (quorum, now.Timestamp, clock.Seen);
    }

    private long Between(Instant from, Instant to) =>
        (long)time.GetElapsedTime(from.Timestamp, to.Timestamp).TotalMilliseconds;
}
