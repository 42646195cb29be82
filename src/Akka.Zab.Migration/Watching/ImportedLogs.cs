namespace Akka.Zab.Migration;

/// <summary>A folder of ZooKeeper's transaction logs, and the last zxid that was known at the move.</summary>
internal sealed record ImportedLogs(string Folder, long LastZxid)
{
    /// <summary>Lists the logs that can have later transactions; none if the folder was deleted.</summary>
    /// <exception cref="ZooKeeperDataException">The folder cannot be read.</exception>
    public NumberedFile[] ListLatest()
    {
        var logs = Directory.Exists(Folder) ? new ZooKeeperSource(Folder, null, Folder, null).ListLogs() : [];
        return logs[Math.Max(0, Array.FindLastIndex(logs, log => log.Zxid <= LastZxid))..];
    }

    /// <summary>True if a log has a transaction after <see cref="LastZxid"/>.</summary>
    /// <exception cref="ZooKeeperDataException">The log cannot be read.</exception>
    public bool IsExceededBy(NumberedFile log) => ZooKeeperDataException.Guard(log.Path, () => Later(log).Any());

    /// <summary>Advances to the last transaction that can be read.</summary>
    public ImportedLogs AtEnd()
    {
        var last = LastZxid;
        try
        {
            foreach (var zxid in Enumerable.Reverse(ListLatest()).SelectMany(Later))
                last = Math.Max(last, zxid);
        }
        catch (Exception e) when (e is ZooKeeperDataException or IOException or UnauthorizedAccessException)
        {
            // The watch stops at the same place, and reports it.
        }

        return this with { LastZxid = last };
    }

    private IEnumerable<long> Later(NumberedFile log)
    {
        using var reader = new LogFileReader(log, new ReadMonitor(null, CancellationToken.None));
        reader.SkipToLastBelow(LastZxid);
        while (reader.Read() is { } record)
        {
            if (record.Zxid > LastZxid)
                yield return record.Zxid;
        }
    }
}
