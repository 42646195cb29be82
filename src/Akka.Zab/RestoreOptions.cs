using Akka.Zab.Client;
using Akka.Zab.Offline;

namespace Akka.Zab;

/// <summary>The options of <see cref="ZabBackups.RestoreAsync"/>.</summary>
public sealed class RestoreOptions
{
    /// <summary>The time or zxid to restore from a folder; null for the latest point. A file has only one point, and takes null.</summary>
    public HistoryPoint? At { get; init; }

    /// <summary>
    /// The number of epochs to skip, 0 or more, so that zxids stay above those of the lost history. With null, the epoch becomes the
    /// number of seconds since 2025.
    /// </summary>
    public int? EpochJump { get; init; }

    /// <summary>
    /// The number of sequence numbers to skip below every znode, 0 or more, so that sequential znodes do not repeat
    /// lost names. With null, each znode that has had a child skips a million or more, by the age of the backup.
    /// </summary>
    public int? SequenceJump { get; init; }

    /// <summary>Receives the number of bytes read and written so far, on any thread.</summary>
    public IProgress<long>? Progress { get; init; }
}

/// <summary>What <see cref="ZabBackups.RestoreAsync"/> has restored.</summary>
public sealed class RestoreResult
{
    internal RestoreResult(LoadedBackup backup, int skippedEpoch)
    {
        (Source, Time, Warnings) = (backup.Source, backup.Time, backup.Warnings);
        (Zxid, Znodes, FirstEpoch) = (backup.Tree.LastZxid, backup.Tree.Count, skippedEpoch + 1);
    }

    /// <summary>The file, or the folder of the server whose backups were used.</summary>
    public string Source { get; }

    /// <summary>The zxid of the last restored transaction.</summary>
    public long Zxid { get; }

    /// <summary>
    /// The time of that transaction, or of the backup file if no transaction was replayed; null for a file of
    /// <c>/commands/snapshot</c>.
    /// </summary>
    public DateTimeOffset? Time { get; }

    /// <summary>The number of znodes, including the ephemeral ones that are deleted when the ensemble starts.</summary>
    public long Znodes { get; }

    /// <summary>The lowest epoch that the restored ensemble can use.</summary>
    public int FirstEpoch { get; }

    /// <summary>One message for each damaged file that the restore did without, and for a time after the last recorded write.</summary>
    public IReadOnlyList<string> Warnings { get; }
}
