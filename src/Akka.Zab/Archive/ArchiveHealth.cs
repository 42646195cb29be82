using Akka.Event;

namespace Akka.Zab.Archive;

/// <summary>What an archive's writer reports in the log and to the metrics. Thread-safe.</summary>
internal sealed class ArchiveHealth(ArchiveSettings settings, Action<LogLevel, string> log)
{
    /// <summary>How long one file operation may take before it counts as a failure.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    private long failures;
    private string? failure;
    private volatile Contents contents = new(0, null, null);

    /// <summary>The number of failed or stalled attempts to write.</summary>
    public long Failures => Interlocked.Read(ref failures);

    /// <summary>The reason for the current failure; null while writing works.</summary>
    public string? Failure => Volatile.Read(ref failure);

    /// <summary>The size of the archive's files.</summary>
    public long Bytes => contents.Bytes;

    /// <summary>The time of the oldest base of the newest timeline; null if it has none.</summary>
    public DateTimeOffset? Oldest => contents.Oldest;

    /// <summary>The time of the newest base of the newest timeline; null if it has none.</summary>
    public DateTimeOffset? Newest => contents.Newest;

    private string Subject => $"{(settings.IsBackup ? "Scheduled backups" : "History")} in {settings.Folder}";

    public void Log(LogLevel level, string message) => log(level, $"{Subject}: {message}");

    /// <summary>Counts a failure, and logs it unless it continues the previous one.</summary>
    public void Failed(string reason)
    {
        Interlocked.Increment(ref failures);
        if (Interlocked.Exchange(ref failure, reason) is null)
            Log(LogLevel.WarningLevel, $"writing failed, and will be retried; clients are still served. {reason}");
    }

    public void Succeeded()
    {
        if (Interlocked.Exchange(ref failure, null) is not null)
            Log(LogLevel.InfoLevel, "writing works again.");
    }

    public void Listed(List<ArchiveRun> runs)
    {
        var bases = runs.Where(run => run.Timeline == runs[^1].Timeline).SelectMany(static run => run.Bases).ToArray();
        contents = new Contents(runs.Sum(static run => run.Bytes), bases.FirstOrDefault()?.Time, bases.LastOrDefault()?.Time);
    }

    /// <summary>Called by the writer's thread, as is <see cref="Listed"/>.</summary>
    public void Grew(long bytes) => contents = contents with { Bytes = contents.Bytes + bytes };

    /// <summary>Reports a failure for every <see cref="StallTimeout"/> until the timer is restarted or disposed.</summary>
    public ITimer WatchForStall() => settings.Time.CreateTimer(
        _ => Failed($"The disk has not responded for {StallTimeout.TotalSeconds:0} seconds."), null, StallTimeout, StallTimeout);

    private sealed record Contents(long Bytes, DateTimeOffset? Oldest, DateTimeOffset? Newest);
}
