namespace Akka.Zab.Archive;

/// <summary>Why an archive lacks a point in history.</summary>
internal enum NotArchivedReason
{
    /// <summary>The archive has nothing.</summary>
    Empty,

    /// <summary>The point is before the oldest retained one, or was deleted during the read.</summary>
    TooOld,

    /// <summary>The point is after the newest one.</summary>
    TooNew,

    /// <summary>The point is between two retained ranges.</summary>
    Gap,

    /// <summary>The latest transactions cannot be archived at present.</summary>
    Unavailable,

    /// <summary>The leader's clock was set back, and showed the time more than once.</summary>
    RepeatedTime,

    /// <summary>The leader's clock was stepped, and never showed the time.</summary>
    SkippedTime,
}

/// <summary>An archive lacks the requested point in history. The message is meant for the user.</summary>
internal sealed class NotArchivedException(NotArchivedReason reason, string message) : Exception(message)
{
    public NotArchivedReason Reason { get; } = reason;

    /// <summary>The zxids that a repeated or skipped time can mean, or lies between; oldest first.</summary>
    public IReadOnlyList<long> Candidates { get; init; } = [];
}
