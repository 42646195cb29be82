using System.Globalization;
using Akka.Zab.Client;

namespace Akka.Zab.Archive;

/// <summary>The settings of one archive: the history, or the scheduled backups.</summary>
/// <param name="Folder">The archive's folder, absolute.</param>
/// <param name="Every">The longest time between two bases.</param>
/// <param name="KeepFor">How long every point stays restorable.</param>
internal sealed record ArchiveSettings(string Folder, TimeSpan Every, TimeSpan KeepFor)
{
    /// <summary>The size at which a segment is closed. A read of the newest transactions parses no more than that.</summary>
    public const long MaxSegmentBytes = 2 << 20;

    private const int BasesPerRetention = 4;
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1), Longest = TimeSpan.FromDays(3650);

    /// <summary>
    /// True for scheduled backups: bases are taken on schedule only, also of an unchanged tree, and are verified; segments are synced.
    /// </summary>
    public bool IsBackup { get; init; }

    /// <summary>The SQLite file whose tail the <see cref="JournalLinker"/> may link; null for none.</summary>
    public string? LinkedJournal { get; init; }

    /// <summary>How many bases are kept whatever their age.</summary>
    public int Keep { get; init; } = 1;

    /// <summary>The size above which the oldest bases are deleted early.</summary>
    public long MaxBytes { get; init; } = long.MaxValue;

    /// <summary>The size of the segments since the last base from which replaying them justifies a new base of a small tree.</summary>
    public long MinReplayBytes { get; init; } = 16 << 20;

    /// <summary>
    /// The size of the batches that may wait for the writer. Beyond it they are dropped, and read from the journal
    /// later.
    /// </summary>
    public long MaxQueueBytes { get; init; } = 64 << 20;

    public long SegmentBytes => Math.Min(MaxSegmentBytes, MaxBytes / 8);

    /// <summary>The size to which the journal grows between snapshots.</summary>
    public long JournalBytes { get; init; }

    /// <summary>How long a server can take to notice that it is cut off from the quorum.</summary>
    public TimeSpan CutOffDelay { get; init; }

    /// <summary>True if two folders share their free space. Sizes show that also for bind mounts and volumes.</summary>
    public static bool AreOnOneDisk(string folder, string other)
    {
        try
        {
            var (first, second) = (new DriveInfo(folder), new DriveInfo(other));
            var (before, free, after) = (first.AvailableFreeSpace, second.AvailableFreeSpace, first.AvailableFreeSpace);
            // Datasets of one pool differ in size, but have the same free space.
            return first.TotalSize == second.TotalSize
                ? Math.Abs(free - before) <= Math.Abs(after - before) + (1 << 20)
                : free > 0 && (free == before || free == after);
        }
        catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Reads <c>akka.zab.history</c>; returns null if the history is off.</summary>
    /// <exception cref="Configuration.ConfigurationException">A setting is wrong; the message names it.</exception>
    public static ArchiveSettings? ReadHistory(SettingsReader reader, string dataFolder, long maxQueueBytes)
    {
        var maxBytes = reader.BytesOrOff("history.max-size", 1 << 20, 1L << 40) ?? 0;
        return reader.DurationOrOff("history.retention", Shortest, Longest) is { } retention && maxBytes > 0
            ? new ArchiveSettings(Path.Combine(dataFolder, HistoryArchive.FolderName), retention / BasesPerRetention, retention)
            {
                MaxBytes = maxBytes,
                MaxQueueBytes = maxQueueBytes,
            }
            : null;
    }

    /// <summary>Reads <c>akka.zab.backup</c>; returns null if it has no folder.</summary>
    /// <exception cref="Configuration.ConfigurationException">A setting is wrong; the message names it.</exception>
    public static ArchiveSettings? ReadBackups(SettingsReader reader, int serverId, long maxQueueBytes)
    {
        var every = reader.Duration("backup.every", Shortest, Longest);
        var keep = reader.Int("backup.keep", 1, 10_000);
        var keepFor = reader.DurationOrOff("backup.keep-for", Shortest, Longest) ?? TimeSpan.Zero;
        var folder = reader.Text("backup.folder");
        if (folder.Length == 0)
            return null;
        // HOCON's words for "off" would otherwise name a folder in the working directory.
        if (folder is "off" or "false" or "no" or "on" or "true" or "yes" || folder.Contains('\0')
            || folder.Contains("://", StringComparison.Ordinal))
        {
            throw reader.Wrong("backup.folder", "a folder on a mounted file system, or \"\" for no scheduled backups");
        }
        var own = Path.Combine(Path.GetFullPath(folder), string.Create(CultureInfo.InvariantCulture, $"server-{serverId}"));
        return new ArchiveSettings(own, every, keepFor) { IsBackup = true, Keep = keep, MaxQueueBytes = maxQueueBytes };
    }
}
