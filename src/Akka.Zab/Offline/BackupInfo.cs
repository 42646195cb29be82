using Akka.Zab.Tree;

namespace Akka.Zab;

/// <summary>What a verified backup file contains.</summary>
public sealed class BackupFileInfo
{
    private readonly BackupSummary _summary;

    internal BackupFileInfo(BackupSummary summary) => _summary = summary;

    /// <summary>The format version: 1 from <c>/commands/snapshot</c>, otherwise 2.</summary>
    public int Format => _summary.Version;

    /// <summary>The zxid of the last transaction.</summary>
    public long Zxid => _summary.Zxid;

    /// <summary>When the backup was taken; null in format 1, which does not record it.</summary>
    public DateTimeOffset? Time => _summary.Time;

    /// <summary>The number of znodes.</summary>
    public long Znodes => _summary.Znodes;

    /// <summary>The file's length in bytes.</summary>
    public long Bytes => _summary.Bytes;
}

/// <summary>The result of checking a folder of backups.</summary>
public sealed class BackupFolderInfo
{
    internal BackupFolderInfo(
        IReadOnlyList<RestorableRange> ranges, IReadOnlyList<string> damage, IReadOnlyList<string>? warnings = null) =>
        (Ranges, Damage, Warnings) = (ranges, damage, warnings ?? []);

    /// <summary>The intact ranges, by server, and for each server oldest first.</summary>
    public IReadOnlyList<RestorableRange> Ranges { get; }

    /// <summary>One message for each fault that was found; empty if the folder is intact.</summary>
    public IReadOnlyList<string> Damage { get; }

    /// <summary>Findings that are not damage, such as unrelated histories or a server outside the quorum.</summary>
    public IReadOnlyList<string> Warnings { get; }
}

/// <summary>A range in which every point can be restored. Both ends are included.</summary>
public sealed class RestorableRange
{
    internal RestorableRange(string folder, long firstZxid, DateTimeOffset firstTime, long lastZxid, DateTimeOffset lastTime) =>
        (Folder, FirstZxid, FirstTime, LastZxid, LastTime) = (folder, firstZxid, firstTime, lastZxid, lastTime);

    /// <summary>The folder of the server that recorded the range.</summary>
    public string Folder { get; }

    /// <summary>The oldest zxid.</summary>
    public long FirstZxid { get; }

    /// <summary>The oldest time.</summary>
    public DateTimeOffset FirstTime { get; }

    /// <summary>The newest zxid.</summary>
    public long LastZxid { get; }

    /// <summary>The newest time.</summary>
    public DateTimeOffset LastTime { get; }
}
