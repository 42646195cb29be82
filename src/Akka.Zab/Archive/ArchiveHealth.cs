using Akka.Event;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Archive;

/// <summary>What an archive's writer reports in the log and to the metrics. Thread-safe.</summary>
internal sealed class ArchiveHealth(ArchiveSettings settings, TimeProvider time, Action<LogLevel, string> log)
{
    /// <summary>How long one file operation may take before it counts as a failure.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    private readonly LimitedLog conditions =
        new((level, _, line) => log(level, line), time) { FirstInterval = TimeSpan.FromHours(1) };

    private long failures, evictions;
    private volatile BaseSchedule? newest;
    private string? failure;
    private volatile Contents contents = new(0, null);

    /// <summary>The number of failed or stalled attempts to write.</summary>
    public long Failures => Interlocked.Read(ref failures);

    /// <summary>The reason for the current failure; null while writing works.</summary>
    public string? Failure => Volatile.Read(ref failure);

    /// <summary>The size of the archive's files.</summary>
    public long Bytes => contents.Bytes;

    /// <summary>The time of the oldest base of the newest timeline; null if it has none.</summary>
    public DateTimeOffset? Oldest => contents.Oldest;

    /// <summary>When the newest base was taken, by the present clock; null if there is none.</summary>
    public DateTimeOffset? Newest => time.GetUtcNow() - newest?.Age(time);

    /// <summary>How often files were deleted early, to leave room for the journal.</summary>
    public long Evictions => Interlocked.Read(ref evictions);

    private string Subject => $"{(settings.IsBackup ? "Scheduled backups" : "History")} in {settings.Folder}";

    public void Log(LogLevel level, string message) => log(level, $"{Subject}: {message}");

    /// <summary>Counts a failure, and logs it when it starts and then every hour.</summary>
    public void Failed(
        string reason, string summary = "writing failed, and will be retried; clients are still served.")
    {
        Interlocked.Increment(ref failures);
        Volatile.Write(ref failure, reason);
        conditions.Warn(nameof(Failed), $"{Subject}: {summary} {reason}");
    }

    public void Succeeded()
    {
        if (Interlocked.Exchange(ref failure, null) is not null)
            conditions.End(nameof(Failed), $"{Subject}: writing works again.");
    }

    public void Scheduled(BaseSchedule schedule) => newest = schedule;

    /// <summary>Counts an early deletion. For backups it is a failure, because their retention is a promise.</summary>
    public void Evicted(long bytes)
    {
        Interlocked.Increment(ref evictions);
        if (settings.IsBackup)
            Interlocked.Increment(ref failures);
        conditions.Warn(
            nameof(Evicted),
            $"{Subject}: deleted the oldest {bytes} bytes early, to leave room for the journal. "
            + (settings.IsBackup ? "Move akka.zab.backup.folder to another disk, or free space." : "Free disk space."));
    }

    public void Listed(List<ArchiveRun> runs)
    {
        var bases = runs.Where(run => run.Timeline == runs[^1].Timeline).SelectMany(static run => run.Bases).ToArray();
        contents = new Contents(runs.Sum(static run => run.Bytes), bases.FirstOrDefault()?.Time);
    }

    /// <summary>Called by the writer's thread, as is <see cref="Listed"/>.</summary>
    public void Grew(long bytes) => contents = contents with { Bytes = contents.Bytes + bytes };

    /// <summary>Reports a failure for every <see cref="StallTimeout"/> until the timer is restarted or disposed.</summary>
    public ITimer WatchForStall() => time.CreateTimer(
        _ => Failed($"The disk has not responded for {StallTimeout.TotalSeconds:0} seconds."), null, StallTimeout, StallTimeout);

    private sealed record Contents(long Bytes, DateTimeOffset? Oldest);
}
