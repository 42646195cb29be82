using Akka.Zab.Tree;

namespace Akka.Zab.Migration;

/// <summary>Reads the data of ZooKeeper 3.4 to 3.9 from its snapshots and logs. It never writes to them.</summary>
internal static class ZooKeeperReader
{
    private const string CurrentEpoch = "currentEpoch";

    /// <summary>Reads the source with the latest history: by current epoch, then by zxid, as in an election.</summary>
    /// <exception cref="ZooKeeperDataException">A file is missing, unreadable or damaged.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public static ZooKeeperData Read(
        IReadOnlyList<ZooKeeperSource> sources, Action<ReadProgress>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(sources.Count);
        var monitor = new ReadMonitor(progress, cancellationToken);
        var histories = sources.Select(source => HistoryOf(source, sources.Count > 1 ? FindLastZxid(source, monitor) : 0)).ToArray();
        var chosen = histories.MaxBy(static history => (history.CurrentEpoch, history.LastZxid))!.Source;
        var warnings = new List<string>();
        var replay = Recover(chosen, monitor, warnings);
        histories = [.. histories.Select(history => history.Source == chosen ? HistoryOf(chosen, replay.LastZxid) : history)];
        if (sources.Count == 1 && chosen.ReadEpoch(CurrentEpoch) is not null)
        {
            warnings.Add("Only one server of the ensemble was read, and a follower may lack the last acknowledged writes. "
                + "To be sure in a move from files, stop all servers and give the folders of a majority.");
        }

        var configuration = TreeConversion.ResetConfiguration(replay.Tree, warnings);
        TreeConversion.DeleteOrphans(replay.Tree, replay.LastZxid, warnings);
        try
        {
            return new ZooKeeperData(
                TreeConversion.Build(replay.Tree, replay.LastZxid, monitor), histories.Max(static history => history.AcceptedEpoch),
                chosen, histories, replay.Snapshot, replay.Logs, replay.Transactions, replay.DigestChecked, configuration, warnings);
        }
        catch (InvalidDataException e)
        {
            throw new ZooKeeperDataException(replay.Snapshot ?? chosen.Name, null, e.Message);
        }
    }

    /// <summary>Reads the epochs of a source. A crash can leave their files behind the log.</summary>
    public static SourceHistory HistoryOf(ZooKeeperSource source, long lastZxid)
    {
        var current = Math.Max(source.ReadEpoch(CurrentEpoch) ?? 0, Zxid.Epoch(lastZxid));
        return new SourceHistory(source, current, Math.Max(source.ReadEpoch("acceptedEpoch") ?? 0, current), lastZxid);
    }

    /// <summary>Finds the end of a folder's history without building its tree.</summary>
    private static long FindLastZxid(ZooKeeperSource source, ReadMonitor monitor)
    {
        if (source.SnapshotFile is not null)
            return Recover(source, monitor, []).LastZxid;
        var (snapshots, logs) = ListFiles(source);
        var logged = Enumerable.Reverse(logs).Select(log => ZooKeeperDataException.Guard(log.Path, () =>
        {
            using var reader = new LogFileReader(log, monitor);
            var last = 0L;
            while (reader.Read() is { } record)
                last = Math.Max(last, record.Zxid);
            return last;
        })).FirstOrDefault(static zxid => zxid > 0);
        return Math.Max(logged, snapshots.LastOrDefault()?.Zxid ?? 0);
    }

    /// <exception cref="ZooKeeperDataException">The logs are missing.</exception>
    public static (NumberedFile[] Snapshots, NumberedFile[] Logs) ListFiles(ZooKeeperSource source)
    {
        var (snapshots, logs) = (source.ListSnapshots(), source.ListLogs());
        // A server that has taken writes has logs. Only a folder prepared from one snapshot is complete without them.
        if (source.LogFolder is { } folder && logs.Length == 0 && snapshots is not [{ Zxid: > 0 }])
            throw LogReplay.NoLogs(folder);
        if (logs.Length > 0 && snapshots is [{ Zxid: < 0 } renamed])
            throw new ZooKeeperDataException(renamed.Path, null, "to be read with logs, it needs its original name, snapshot.ZXID");
        return (snapshots, logs);
    }

    /// <summary>Replays the logs over the newest intact snapshot.</summary>
    private static LogReplay Recover(ZooKeeperSource source, ReadMonitor monitor, List<string> warnings)
    {
        var (snapshots, logs) = ListFiles(source);
        var damaged = new List<ZooKeeperDataException>();
        var snapshot = ReadNewestIntact(snapshots, monitor, damaged);
        if (snapshot is null && logs.Length == 0)
            throw damaged[0];
        warnings.AddRange(damaged.Select(static damage => $"A snapshot was skipped, and the logs replace it. {damage.Message}"));
        var replay = new LogReplay(snapshot, monitor, source.IgnoresDigest);
        if (source.LogFolder is null)
        {
            replay.RunWithoutLogs(warnings);
            return replay;
        }

        try
        {
            // A running server may have finished that snapshot, and begun another log, since the listing.
            replay.Run(source.ListLogs(), snapshots.LastOrDefault(), warnings);
        }
        catch (ZooKeeperDataException e) when (damaged is [var damage, ..])
        {
            throw new ZooKeeperDataException(
                damage.File, damage.Offset, $"{damage.Problem}. Older files cannot replace it. {e.Message.TrimEnd('.')}");
        }

        if (logs.Length == 0)
            warnings.Add($"{source.LogFolder} has no logs. If ZooKeeper has a dataLogDir, the writes after the snapshot are there.");
        else if (snapshot is null && Zxid.Epoch(logs[0].Zxid) > 1)
            warnings.Add($"There is no snapshot and the logs begin in epoch {Zxid.Epoch(logs[0].Zxid)}. Any earlier writes are missing.");
        return replay;
    }

    private static StoredSnapshot? ReadNewestIntact(
        NumberedFile[] snapshots, ReadMonitor monitor, List<ZooKeeperDataException> damaged)
    {
        foreach (var file in Enumerable.Reverse(snapshots))
        {
            try
            {
                return SnapshotParser.Read(file, monitor);
            }
            catch (ZooKeeperDataException e)
            {
                damaged.Add(e);
            }
        }

        return null;
    }
}
