using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// Finds the trees that were current when the leader's clock showed a time. Steps of that clock can make them several,
/// or none.
/// </summary>
/// <param name="time">The time.</param>
/// <param name="read">Reads a segment.</param>
internal sealed class TimeSearch(DateTimeOffset time, Func<ArchiveFile, Segment> read)
{
    private readonly long wanted = time.ToUnixTimeMilliseconds();

    // The clock showed the time; would have, had it stepped earlier; may have; or jumped over it.
    private readonly SortedSet<long> shown = [], implied = [], possible = [], skipped = [];

    /// <summary>The trees that the time can mean, oldest first.</summary>
    public long[] Candidates =>
        [.. (shown.Count > 0 ? shown : implied.Count > 0 ? implied : skipped).Union(possible).Order()];

    /// <summary>True if the clock showed the time.</summary>
    public bool HasOccurred => shown.Count + implied.Count > 0;

    /// <summary>True if the clock jumped over the time, or was set back and has not reached it since.</summary>
    public bool WasSkipped => skipped.Count > 0;

    /// <summary>How far the clock at that time differs from the one at the start or the end of its run.</summary>
    public TimeSpan Offset { get; private set; }

    /// <summary>Searches the next run.</summary>
    /// <param name="run">The run.</param>
    /// <param name="clock">Its clock.</param>
    /// <param name="range">What it covers.</param>
    /// <param name="isLast">True if its last tree may still be current.</param>
    public void Add(ArchiveRun run, RunClock clock, ArchiveRange range, bool isLast)
    {
        var steps = clock.Steps.FindAll(step => step.Zxid >= range.FirstZxid && step.Zxid < range.LastZxid);
        var (after, from) = (range.FirstZxid, range.FirstTime.ToUnixTimeMilliseconds());
        var (offset, total) = (0L, steps.Sum(static step => step.Size));
        foreach (var (step, previous) in steps.Zip(steps.Prepend<ClockStep?>(null)))
        {
            if (from <= wanted && (wanted <= step.Last || wanted < step.Until))
                Found(shown, wanted >= step.Last ? step.Zxid : Search(run, after, step.Zxid));
            (after, from, offset) = (step.Zxid, step.Next, offset + step.Size);
            if (step.From <= wanted && wanted < step.Next)
                Found(step.Size > 0 || step.IsDoubtful ? shown : implied, step.Zxid);
            if (step.Until <= wanted && wanted < step.From)
            {
                skipped.UnionWith([previous?.Size < 0 ? previous.Zxid : step.Zxid, step.Zxid]);
                if (step.IsDoubtful)
                    possible.Add(step.Zxid);
            }
        }

        if (from <= wanted && time <= range.LastTime)
        {
            Found(shown, Search(run, after, range.LastZxid));
        }
        else if (isLast && time > range.LastTime)
        {
            // A clock that was corrected has yet to reach the times that it jumped over.
            skipped.Clear();
            if (wanted <= clock.Seen || clock.Setback is { IsDoubtful: true })
                possible.Add(range.LastZxid);
            else if (clock.Setback is { } back && wanted >= back.Until && steps.Contains(back))
                skipped.UnionWith([back.Zxid, range.LastZxid]);
        }

        void Found(SortedSet<long> set, long zxid)
        {
            if (set == shown || shown.Count == 0)
                Offset = TimeSpan.FromMilliseconds(Math.Max(Math.Abs(offset), Math.Abs(total - offset)));
            set.Add(zxid);
        }
    }

    /// <summary>Searches transactions between which the clock did not step.</summary>
    private long Search(ArchiveRun run, long after, long last)
    {
        var index = Array.FindLastIndex(
            run.Segments, file => file.Zxid <= after || (file.Zxid <= last && file.Time <= time));
        if (index < 0)
            return run.Bases.LastOrDefault(file => file.Zxid <= last && file.Time <= time)?.Zxid ?? after;
        var segment = read(run.Segments[index]);
        if (segment.LastZxid <= last && (segment.LastZxid <= after || segment.LastTime <= time))
            segment.RequireComplete(run.Segments.ElementAtOrDefault(index + 1));
        for (var (i, first) = (segment.IndexAfter(last) - 1, segment.IndexAfter(after)); i >= first; i--)
        {
            if (segment.StampOf(i).Time <= wanted)
                return TxnCodec.Decode(segment[i]).Last(txn => Segment.TimeOf(txn) <= time).Header.Zxid;
        }

        return Math.Max(after, run.Segments[index].Zxid);
    }
}
