namespace Akka.Zab.Archive;

/// <summary>Decides when an archive takes its next base.</summary>
/// <param name="Last">The newest base.</param>
/// <param name="Took">How long it took to write; zero if an earlier process wrote it.</param>
/// <param name="Timestamp">A reading of the monotonic clock, which steps of the wall clock do not move.</param>
/// <param name="AgeThen">The age of the base at that reading.</param>
internal sealed record BaseSchedule(ArchiveFile Last, TimeSpan Took, long Timestamp, TimeSpan AgeThen = default)
{
    // Bases that only shorten replays get a hundredth of one core.
    private const int PausePerWork = 100;

    /// <summary>Continues the schedule of a run, for which only the wall clock is left.</summary>
    public static BaseSchedule Resume(ArchiveRun run, TimeProvider time)
    {
        var now = time.GetUtcNow();
        // Bases of one tree are sorted by time, so one that a wrong clock dated may come last.
        var last = run.Bases.Where(file => file.Zxid == run.Bases[^1].Zxid).MinBy(AgeOf)!;
        return new BaseSchedule(last, TimeSpan.Zero, time.GetTimestamp(), AgeOf(last));

        TimeSpan AgeOf(ArchiveFile file) => (now - file.Time).Duration();
    }

    public TimeSpan Age(TimeProvider time) => AgeThen + time.GetElapsedTime(Timestamp);

    /// <summary>The time until the next scheduled base; negative if it is overdue.</summary>
    public TimeSpan Remaining(ArchiveSettings settings, TimeProvider time) => settings.Every - Age(time);

    /// <param name="settings">The archive's settings.</param>
    /// <param name="time">The clock of <see cref="Timestamp"/>.</param>
    /// <param name="replayBytes">The size of the segments since the last base; 0 if there are no transactions.</param>
    /// <param name="treeBytes">The memory of the current tree.</param>
    /// <param name="maxBytes">The archive's size limit.</param>
    public bool IsDue(ArchiveSettings settings, TimeProvider time, long replayBytes, long treeBytes, long maxBytes)
    {
        var isScheduled = Remaining(settings, time) <= TimeSpan.Zero;
        if (replayBytes == 0)
            return settings.IsBackup && isScheduled;
        var shortensReplay = !settings.IsBackup
            && replayBytes >= Math.Max(settings.MinReplayBytes, treeBytes) && Age(time) >= Took * PausePerWork;
        // Segments can only be deleted once a later base exists.
        var freesSpace = replayBytes >= Math.Max(maxBytes / 2, Last.Bytes);
        return isScheduled || shortensReplay || freesSpace;
    }
}
