namespace Akka.Zab.Archive;

/// <summary>Decides when an archive takes its next base.</summary>
/// <param name="Last">The newest base.</param>
/// <param name="Took">How long it took to write; zero if an earlier process wrote it.</param>
internal sealed record BaseSchedule(ArchiveFile Last, TimeSpan Took)
{
    // Bases that only shorten replays get a hundredth of one core.
    private const int PausePerWork = 100;

    /// <summary>The time until the next scheduled base. A clock that was set back does not postpone it by more than two periods.</summary>
    public TimeSpan Remaining(ArchiveSettings settings, DateTimeOffset now) =>
        (now - Last.Time).Duration() >= settings.Every ? TimeSpan.Zero : Last.Time + settings.Every - now;

    /// <param name="settings">The archive's settings.</param>
    /// <param name="now">The current time.</param>
    /// <param name="replayBytes">The size of the segments since the last base; 0 if there are no transactions.</param>
    /// <param name="treeBytes">The memory of the current tree.</param>
    /// <param name="maxBytes">The archive's size limit.</param>
    public bool IsDue(ArchiveSettings settings, DateTimeOffset now, long replayBytes, long treeBytes, long maxBytes)
    {
        var isScheduled = Remaining(settings, now) == TimeSpan.Zero;
        if (settings.IsBackup || replayBytes == 0)
            return settings.IsBackup && isScheduled;
        var shortensReplay = replayBytes >= Math.Max(settings.MinReplayBytes, treeBytes) && now - Last.Time >= Took * PausePerWork;
        // Segments can only be deleted once a later base exists.
        var freesSpace = replayBytes >= Math.Max(maxBytes / 2, Last.Bytes);
        return isScheduled || shortensReplay || freesSpace;
    }
}
