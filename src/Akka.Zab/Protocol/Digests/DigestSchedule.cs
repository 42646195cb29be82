namespace Akka.Zab.Protocol;

/// <summary>
/// Decides when the leader starts the next comparison of trees: after the interval, or soon after a server has joined. Either
/// is put off for a tree that takes long to hash.
/// </summary>
/// <param name="interval">The time between two comparisons; null for never.</param>
internal sealed class DigestSchedule(TimeSpan? interval)
{
    // Pauses, as multiples of the time that the last digest took.
    private const int Pause = 100;
    private const int PauseAfterJoin = 10;

    private TimeSpan began;
    private TimeSpan took;
    private bool isRunning;
    private bool hasJoined;

    /// <summary>Notes that a learner has caught up.</summary>
    public void Joined() => hasJoined = true;

    public bool IsDue(TimeSpan now)
    {
        if (interval is not { } least || isRunning)
            return false;
        var since = now - began;
        return hasJoined ? since >= took * PauseAfterJoin : since >= least && since >= took * Pause;
    }

    /// <summary>True if a comparison is due; it then counts as started.</summary>
    public bool TryBegin(TimeSpan now)
    {
        if (!IsDue(now))
            return false;
        (began, isRunning, hasJoined) = (now, true, false);
        return true;
    }

    /// <summary>Notes that the leader has computed its digest.</summary>
    public void End(TimeSpan now) => (took, isRunning) = (now - began, false);
}
