namespace Akka.Zab.Archive;

/// <summary>
/// Keeps the backups of a server outside the quorum from looking current, also if it has not joined since it started.
/// </summary>
internal sealed class QuorumAbsence(ArchiveSettings settings, TimeProvider time, ArchiveHealth health)
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(30);

    private QuorumState? marked;
    private long? reportedAt;
    private bool hasListed, hasMarked;

    /// <summary>Reports an absence, and returns the time until the next check.</summary>
    /// <param name="quorum">The server's state.</param>
    /// <param name="isAttached">True if the writer has the archive open, and so marks it itself.</param>
    public TimeSpan Check(QuorumState quorum, bool isAttached)
    {
        var absence = quorum.Absence(time);
        var marks = absence >= QuorumState.Grace && marked != quorum;
        // A slow start must leave no doubt on a run that the server then does not continue.
        hasMarked &= !isAttached;
        var unmarks = hasMarked && quorum.IsServing;
        if (settings.IsBackup && !isAttached && (marks || unmarks || !hasListed))
        {
            Inspect(isCutOff: marks || unmarks ? marks : null);
            (marked, hasListed) = (marks ? quorum : marked, true);
        }

        if (settings.IsBackup && absence >= ReportInterval
            && (reportedAt is not { } at || time.GetElapsedTime(at) >= ReportInterval))
        {
            reportedAt = time.GetTimestamp();
            health.Failed("This server is outside the quorum, so its backups lack any later writes.", "paused.");
        }

        return quorum.IsServing ? TimeSpan.MaxValue
            : absence < QuorumState.Grace ? QuorumState.Grace - absence
            : ReportInterval;
    }

    private void Inspect(bool? isCutOff)
    {
        try
        {
            var runs = ArchiveRun.List(settings.Folder);
            if (runs.FindLast(static run => run.Bases.Length > 0) is not { } run)
                return;
            health.Listed(runs);
            if (health.Newest is null)
                health.Scheduled(BaseSchedule.Resume(run, time));
            if (isCutOff is not { } value)
                return;
            using var folderLock = ArchiveFolderWriter.Lock(settings.Folder);
            var clock = RunClock.Of(run, lastZxid: 0, Segment.Read);
            (hasMarked, clock.IsCutOff) = (value && !clock.IsCutOff, value);
            clock.Save(run.Path, syncs: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            health.Failed(e.Message);
        }
    }
}
