using System.Collections.Concurrent;
using System.Globalization;
using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// Reads one timeline of an archive without changing it, also while it is written. Every call lists the folder again. The methods
/// block on file I/O and are thread-safe. They throw <see cref="NotArchivedException"/> for a point that is not retained, and
/// <see cref="InvalidDataException"/> for a damaged file.
/// </summary>
internal sealed class ArchiveReader
{
    private const int MaxCachedEnds = 1024;

    private readonly string folder;
    private readonly int? timeline;

    // The end of a run is known only from the contents of its last segment.
    private readonly ConcurrentDictionary<ArchiveFile, RunEnd> ends = new();

    // A run of release 0.3 has no clock file, so all its segments are read to find the steps.
    private readonly ConcurrentDictionary<ArchiveFile, RunClock> scanned = new();

    /// <summary>Reads the newest timeline. A missing folder is an empty archive.</summary>
    public ArchiveReader(string folder) => this.folder = folder;

    private ArchiveReader(string folder, int timeline) => (this.folder, this.timeline) = (folder, timeline);

    /// <summary>The timeline's number; null for whichever is the newest.</summary>
    public int? Timeline => timeline;

    /// <summary>Returns a reader for each timeline, oldest first.</summary>
    public static IReadOnlyList<ArchiveReader> Timelines(string folder) =>
        [.. Readable(folder).Select(static run => run.Timeline).Distinct().Select(timeline => new ArchiveReader(folder, timeline))];

    /// <summary>True if the timeline does not descend from the earlier ones: see <see cref="Lineage"/>.</summary>
    public bool IsUnrelated() => Lineage.IsUnrelated(Runs(out _));

    /// <summary>Returns the last zxid of the timeline; 0 if it is empty. Reads at most one segment.</summary>
    public long LastZxid() => Runs(out _) is [.., var last] ? EndOf(last).Zxid : 0;

    public ArchiveExtent Extent()
    {
        var runs = Runs(out _);
        var ranges = new List<ArchiveRange>();
        foreach (var run in runs)
        {
            try
            {
                ranges.Add(RangeOf(run));
            }
            catch (NotArchivedException)
            {
                // The run was deleted since it was listed.
            }
        }

        return new ArchiveExtent(ranges, runs.Sum(static run => run.Bytes));
    }

    /// <summary>
    /// Returns the last transaction at or before a time, by the leader's clock, and refuses a time that a step of that
    /// clock has left without one meaning. After the end of the newest timeline, returns its last transaction.
    /// </summary>
    public long ZxidAt(DateTimeOffset time, CancellationToken cancellationToken = default) =>
        Find(time, cancellationToken).Zxid;

    /// <summary>Like <see cref="ZxidAt"/>, with the <see cref="TimeSearch.Offset"/>; null after the end.</summary>
    public (long Zxid, TimeSpan? Offset) Find(DateTimeOffset time, CancellationToken cancellationToken)
    {
        var runs = Runs(out var isNewest);
        var ranges = runs.ConvertAll(RangeOf);
        var search = new TimeSearch(time, ReadNext);
        foreach (var (run, range) in runs.Zip(ranges))
            search.Add(run, ClockOf(run, range.LastZxid, ReadNext), range, isLast: run == runs[^1]);
        var candidates = search.Candidates;
        if (search.HasOccurred && candidates is [var only])
            return (only, search.Offset);
        var at = ranges.FindLastIndex(range => range.FirstTime <= time || range.LastTime < time);
        if (search.HasOccurred || (search.WasSkipped && at >= 0))
        {
            var (reason, what) = search.HasOccurred
                ? (NotArchivedReason.RepeatedTime, "may have shown it more than once: at")
                : (NotArchivedReason.SkippedTime, "is not known to have shown it: it stepped near");
            var message = $"{Text(time)} does not name one state. The leader's clock was changed, and {what} "
                + $"{string.Join(" and ", candidates.Select(Zxid.Text))}. Give a zxid instead of the time; "
                + "'zab history' and 'zab inspect' list the transactions.";
            throw new NotArchivedException(reason, message) { Candidates = candidates };
        }

        if (at < 0 || at < runs.Count - 1 || !isNewest || time < ranges[at].LastTime)
            throw Missing(runs, at, Text(time));
        var end = EndOf(runs[at]);
        return end.Damage is null ? (end.Zxid, null) : throw new InvalidDataException(end.Damage);

        Segment ReadNext(ArchiveFile file)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return Read(file);
        }
    }

    /// <summary>Returns the batches that end after a zxid, oldest first. Throws when it reaches a gap.</summary>
    public IEnumerable<TxnBatch> Forwards(long afterZxid, CancellationToken cancellationToken = default)
    {
        var runs = Runs(out _);
        var at = Locate(runs, afterZxid);
        return ToTheEnd();

        IEnumerable<TxnBatch> ToTheEnd()
        {
            for (var i = at; i < runs.Count; i++)
            {
                if (i > at && runs[i].Bases[0].Zxid != EndOf(runs[i - 1]).Zxid)
                    throw Missing(runs, i - 1, "The next transaction");
                foreach (var batch in Forwards(runs[i], afterZxid, cancellationToken))
                    yield return batch;
            }
        }
    }

    /// <summary>Returns the batches that start at or before a zxid, newest first, down to the start of that zxid's range.</summary>
    /// <param name="fromZxid">The zxid; <see cref="long.MaxValue"/> for the newest.</param>
    /// <param name="cancellationToken">Cancels the enumeration.</param>
    public IEnumerable<TxnBatch> Backwards(long fromZxid, CancellationToken cancellationToken = default)
    {
        var runs = Runs(out _);
        var at = fromZxid == long.MaxValue && runs.Count > 0 ? runs.Count - 1 : Locate(runs, fromZxid);
        // A range can start at the zxid at which the previous one ends, which then has that transaction.
        while (at > 0 && runs[at].Bases[0].Zxid == fromZxid && EndOf(runs[at - 1]).Zxid == fromZxid)
            at--;
        return ToTheStart(runs[at].Segments);

        IEnumerable<TxnBatch> ToTheStart(ArchiveFile[] segments)
        {
            for (var i = Array.FindLastIndex(segments, segment => segment.Zxid < fromZxid); i >= 0; i--)
            {
                var segment = Read(segments[i]);
                if (segment.LastZxid < fromZxid)
                    segment.RequireComplete(segments.ElementAtOrDefault(i + 1));
                for (var j = Math.Min(segment.IndexAfter(fromZxid), segment.Count - 1); j >= 0; j--)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    if (segment[j] is var batch && batch.FirstZxid <= fromZxid)
                        yield return batch;
                }
            }
        }
    }

    /// <summary>Returns the tree after the last transaction at or before a zxid.</summary>
    public ZnodeTree TreeAt(long zxid, CancellationToken cancellationToken = default) =>
        TreeAt(zxid, null, null, cancellationToken).Tree;

    /// <summary>Returns that tree with the time of its last transaction, or of its base if none was replayed.</summary>
    /// <param name="zxid">The zxid.</param>
    /// <param name="progress">Receives the number of bytes read so far.</param>
    /// <param name="onSkipped">Receives the fault of each base that cannot be used.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    public (ZnodeTree Tree, DateTimeOffset Time) TreeAt(
        long zxid, Action<long>? progress, Action<string>? onSkipped, CancellationToken cancellationToken) =>
        Replay(zxid, null, progress, onSkipped, cancellationToken);

    /// <summary>Returns the part of a tree that a <see cref="SubtreeFilter"/> includes, and loads no more.</summary>
    public ZnodeTree SubtreeAt(long zxid, string path, int depth = int.MaxValue, CancellationToken cancellationToken = default) =>
        Replay(zxid, new SubtreeFilter(path, depth), null, null, cancellationToken).Tree;

    private static List<ArchiveRun> Readable(string folder) => ArchiveRun.List(folder).FindAll(static run => run.Bases.Length > 0);

    private static string Text(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);

    private static Segment Read(ArchiveFile file) => IfRetained(file, Segment.Read);

    private static T IfRetained<T>(ArchiveFile file, Func<ArchiveFile, T> read)
    {
        try
        {
            return read(file);
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new NotArchivedException(
                NotArchivedReason.TooOld, $"The history at {Zxid.Text(file.Zxid)} is no longer retained: it expired while it was read.");
        }
    }

    private static IEnumerable<TxnBatch> Forwards(ArchiveRun run, long afterZxid, CancellationToken cancellationToken)
    {
        var segments = run.Segments;
        var first = Math.Max(0, Array.FindLastIndex(segments, segment => segment.Zxid <= afterZxid));
        if (segments.Length > 0 && segments[first].Zxid > Math.Max(afterZxid, run.Bases[0].Zxid))
            throw new InvalidDataException($"The transactions up to {Zxid.Text(segments[first].Zxid)} are missing from {run.Path}.");
        for (var i = first; i < segments.Length; i++)
        {
            var segment = Read(segments[i]);
            for (var j = segment.IndexAfter(afterZxid); j < segment.Count; j++)
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return segment[j];
            }

            segment.RequireComplete(segments.ElementAtOrDefault(i + 1));
        }
    }

    /// <summary>Loads the newest intact base at or before a zxid.</summary>
    private static (ZnodeTree Tree, ArchiveFile File) LoadBase(
        ArchiveRun run, long zxid, SubtreeFilter? filter, Action<long> progress, Action<string>? onSkipped)
    {
        InvalidDataException? damage = null;
        for (var i = Array.FindLastIndex(run.Bases, file => file.Zxid <= zxid); i >= 0; i--)
        {
            try
            {
                return (IfRetained(run.Bases[i], Load), run.Bases[i]);
            }
            catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
            {
                var fault = $"{run.Bases[i].Path}: {e.Message}";
                onSkipped?.Invoke(fault);
                damage ??= new InvalidDataException(fault, e);
            }
        }

        throw damage!;

        ZnodeTree Load(ArchiveFile file)
        {
            using var stream = new FileStream(file.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var snapshot = new SnapshotReader { Filter = filter };
            new SnapshotFileReader(stream, snapshot, progress).Read();
            return snapshot.Zxid == file.Zxid ? snapshot.Finish() : throw new InvalidDataException("Its zxid does not match its name.");
        }
    }

    private (ZnodeTree Tree, DateTimeOffset Time) Replay(
        long zxid, SubtreeFilter? filter, Action<long>? progress, Action<string>? onSkipped,
        CancellationToken cancellationToken)
    {
        var runs = Runs(out _);
        var run = runs[Locate(runs, zxid)];
        var (tree, start) = LoadBase(run, zxid, filter, Report, onSkipped);
        var (edit, time, bytes) = (tree.Edit(), start.Time, start.Bytes);
        using var batches = Forwards(run, edit.LastZxid, cancellationToken).GetEnumerator();
        while (edit.LastZxid < zxid)
        {
            if (!batches.MoveNext())
                throw new InvalidDataException($"The transactions after {Zxid.Text(edit.LastZxid)} are missing from {run.Path}.");
            foreach (ref readonly var txn in TxnCodec.Decode(batches.Current).AsSpan())
            {
                if (txn.Header.Zxid > zxid)
                    return (edit.Commit(), time);
                time = Segment.TimeOf(txn);
                if (filter is null)
                    edit.ApplyUnanswered(txn);
                else
                    filter.Apply(edit, txn);
            }

            Report(bytes += batches.Current.Size);
        }

        return (edit.Commit(), time);

        void Report(long read)
        {
            cancellationToken.ThrowIfCancellationRequested();
            progress?.Invoke(read);
        }
    }

    private List<ArchiveRun> Runs(out bool isNewest)
    {
        var all = ArchiveRun.List(folder);
        // Without a chosen timeline, one that has no base yet must not fall back to an earlier one.
        var newest = all.Count == 0 ? 0 : all[^1].Timeline;
        var wanted = timeline ?? newest;
        isNewest = wanted == newest;
        return [.. all.Where(run => run.Timeline == wanted && run.Bases.Length > 0).Select(static run => run.FromFirstBase())];
    }

    private int Locate(List<ArchiveRun> runs, long zxid)
    {
        var at = runs.FindLastIndex(run => run.Bases[0].Zxid <= zxid);
        if (at >= 0 && runs[at].Segments is [.., var last] && zxid <= last.Zxid)
            return at;
        if (at >= 0 && EndOf(runs[at]) is var end && (zxid <= end.Zxid || end.Damage is not null))
            return zxid <= end.Zxid ? at : throw new InvalidDataException(end.Damage);
        throw Missing(runs, at, $"Zxid {Zxid.Text(zxid)}");
    }

    private RunClock ClockOf(ArchiveRun run, long lastZxid, Func<ArchiveFile, Segment> read) =>
        run.Segments is [.., var last] && !File.Exists(Path.Combine(run.Path, RunClock.FileName))
            ? scanned.GetOrAdd(last, _ => RunClock.Of(run, lastZxid, read))
            : RunClock.Of(run, lastZxid, read);

    /// <summary>Finds until when a run was current, which its last write alone does not show.</summary>
    private ArchiveRange RangeOf(ArchiveRun run)
    {
        var (end, newest, clock) = (EndOf(run), run.Bases[^1], RunClock.Load(run.Path));
        var hasLaterBase = clock is null && newest.Zxid == end.Zxid && newest.Time > end.Time;
        // Release 0.3 took bases outside the quorum too, so they prove something only for a standalone server.
        var until = hasLaterBase && end.EnsembleId == 0 ? newest.Time
            : clock?.LastZxid == end.Zxid ? DateTimeOffset.FromUnixTimeMilliseconds(clock.Confirmed)
            : end.Time;
        var last = until > end.Time ? until : end.Time;
        return new ArchiveRange(run.Bases[0].Zxid, run.FirstTime, end.Zxid, last, run.Bases)
        {
            EnsembleId = end.EnsembleId,
            Doubt = clock is { IsCutOff: true } ? "its server then ran outside the quorum"
                : clock?.LastZxid > end.Zxid ? $"it lacks the transactions up to at least {Zxid.Text(clock.LastZxid)}"
                : hasLaterBase && end.EnsembleId != 0 ? "it does not record whether its server stayed in the quorum"
                : null,
        };
    }

    private RunEnd EndOf(ArchiveRun run)
    {
        var newest = run.Bases[^1];
        if (run.Segments is not [.., var last])
            return new RunEnd(newest.Zxid, newest.Time, null, 0);
        if (!ends.TryGetValue(last, out var end))
        {
            var segment = Read(last);
            end = new RunEnd(segment.LastZxid, segment.LastTime, segment.Damage, segment.Start?.EnsembleId ?? 0);
            if (ends.Count >= MaxCachedEnds)
                ends.Clear();
            // A file that has grown since it was listed, or is about to be repaired, is not identified by its listed length.
            if (segment.IntactBytes == last.Bytes)
                ends[last] = end;
        }

        return newest.Zxid > end.Zxid ? end with { Zxid = newest.Zxid, Time = newest.Time } : end;
    }

    /// <summary>Explains the absence of a point that is after the run at <paramref name="before"/>, and before the next.</summary>
    private NotArchivedException Missing(List<ArchiveRun> runs, int before, string point)
    {
        if (runs.Count == 0)
            return new NotArchivedException(NotArchivedReason.Empty, "No history has been recorded.");
        if (before < 0)
            return new NotArchivedException(NotArchivedReason.TooOld, $"{point} is not retained: the history starts at {Start(runs[0])}.");
        var end = RangeOf(runs[before]);
        var last = $"{Zxid.Text(end.LastZxid)} ({Text(end.LastTime)})";
        return before == runs.Count - 1
            ? new NotArchivedException(NotArchivedReason.TooNew, $"{point} is after the end of the history, which is {last}.")
            : new NotArchivedException(
                NotArchivedReason.Gap,
                $"{point} is in a gap of the history, between {last} and {Start(runs[before + 1])}. Another server may have it.");

        static string Start(ArchiveRun run) => $"{Zxid.Text(run.Bases[0].Zxid)} ({Text(run.FirstTime)})";
    }

    private sealed record RunEnd(long Zxid, DateTimeOffset Time, string? Damage, long EnsembleId);
}
