using Akka.Zab.Archive;
using Akka.Zab.Tree;

namespace Akka.Zab.Offline;

/// <summary>Reads every file of a <see cref="BackupFolder"/>, to find its damage and what can be restored in spite of it.</summary>
internal sealed class BackupFolderCheck
{
    private readonly Action<long> progress;
    private readonly List<RestorableRange> ranges = [];
    private readonly List<string> damage = [];
    private long bytes;

    private BackupFolderCheck(Action<long> progress) => this.progress = progress;

    /// <param name="folder">The folder.</param>
    /// <param name="progress">Receives the number of bytes read so far. It cancels the check by throwing.</param>
    public static BackupFolderInfo Run(BackupFolder folder, Action<long> progress)
    {
        var check = new BackupFolderCheck(progress);
        foreach (var timeline in folder.Timelines)
        {
            foreach (var range in timeline.Extent.Ranges)
                check.Check(timeline, range);
        }

        var histories = Histories.Current(folder.Timelines);
        List<string> warnings = [.. histories.Select(static one => Staleness.Of(one, TimeSpan.Zero)).OfType<string>()];
        if (histories.Length > 1)
            warnings.Add(Histories.Conflict(folder, histories, "Retention keeps them all."));
        return new BackupFolderInfo(check.ranges, [.. folder.Damage.Concat(check.damage).Distinct()], warnings);
    }

    /// <summary>A restorable range starts at an intact base, and ends before the first damaged transaction after it.</summary>
    private void Check(BackupTimeline timeline, ArchiveRange range)
    {
        var (reached, endDamage) = (-1L, timeline.DamageAfter(range));
        foreach (var start in range.Bases)
        {
            if (!IsIntact(start) || start.Zxid <= reached)
                continue;
            (reached, var time) = Follow(timeline, start, range.LastZxid);
            var first = start.Zxid == range.FirstZxid ? range.FirstTime : start.Time;
            // A damaged transaction may have the same millisecond as the last intact one.
            var last = reached == range.LastZxid && endDamage is null ? range.LastTime : time.AddMilliseconds(-1);
            ranges.Add(new RestorableRange(timeline.Folder, start.Zxid, first, reached, last < first ? first : last));
        }

        if (endDamage is not null)
            damage.Add(endDamage);
    }

    private bool IsIntact(ArchiveFile file)
    {
        try
        {
            var summary = BackupSource.Verify(file.Path, read => progress(bytes + read));
            bytes += summary.Bytes;
            if (summary.Zxid == file.Zxid)
                return true;
            damage.Add($"{file.Path} has the state of {Zxid.Text(summary.Zxid)}, not that of its name.");
        }
        catch (BackupException e)
        {
            // A running server's retention may have deleted the file since it was listed.
            if (File.Exists(file.Path))
                damage.Add(e.Message);
        }

        return false;
    }

    private (long Zxid, DateTimeOffset Time) Follow(BackupTimeline timeline, ArchiveFile start, long last)
    {
        var reached = (start.Zxid, start.Time);
        try
        {
            foreach (var batch in BackupSource.BatchesBetween(timeline.Reader, start.Zxid, last, CancellationToken.None))
            {
                var end = TxnCodec.Decode(batch)[^1].Header;
                reached = (end.Zxid, DateTimeOffset.FromUnixTimeMilliseconds(end.Time));
                progress(bytes += batch.Size);
            }
        }
        catch (Exception e) when (BackupFolder.IsFault(e))
        {
            if (File.Exists(start.Path))
                damage.Add(e.Message);
        }

        return reached;
    }
}
