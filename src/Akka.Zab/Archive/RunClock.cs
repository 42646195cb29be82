using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// What a run knows about time: where the leader's clock stepped, and until when the run was current. Times are Unix
/// milliseconds. For one thread.
/// </summary>
internal sealed class RunClock(long zxid, long time)
{
    public const string FileName = "clock";

    private const long Jitter = ClockMark.Jitter;

    // With the default tick, a leader notices a step of its clock within this time.
    private const long NoticeDelay = 1000;

    // The largest step forward that there may have been.
    private long longestLeap;

    /// <summary>The last transaction that was examined.</summary>
    public long LastZxid { get; private set; } = zxid;

    /// <summary>The time of its batch.</summary>
    public long Last { get; private set; } = time;

    /// <summary>The latest time at which the server took itself for a member of a quorum; 0 if unknown.</summary>
    public long Seen { get; set; }

    /// <summary>The run has every write of the ensemble up to this time; 0 if unknown.</summary>
    public long Confirmed { get; set; }

    /// <summary>True if the server has run outside the quorum since then.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>The steps, oldest first.</summary>
    public List<ClockStep> Steps { get; } = [];

    /// <summary>The last step back, until the clock has made up for it. It may be in an earlier run.</summary>
    public ClockStep? Setback { get; private set; }

    /// <summary>Reads the file in a run's folder; null if there is none, as in release 0.3.</summary>
    public static RunClock? Load(string run)
    {
        if (StateFile.Read(Path.Combine(run, FileName)) is not { } bytes)
            return null;
        var reader = new ByteReader(bytes, FileName);
        var clock = new RunClock(reader.Int64(), reader.Int64())
        {
            Seen = reader.Int64(),
            Confirmed = reader.Int64(),
            longestLeap = reader.Int64(),
            IsCutOff = reader.Byte() != 0,
            Setback = reader.Byte() != 0 ? ReadStep(ref reader) : null,
        };
        if (clock.Setback is { IsLateArrival: true })
            clock.Setback = null;
        for (var delay = 0L; reader.Remaining > 0;)
        {
            // The catch-up after a late arrival was recorded as steps forward.
            var step = ReadStep(ref reader);
            if (step.IsLateArrival || (step.Size > 0 && step.Size <= delay + Jitter))
                delay -= step.Size;
            else
                clock.Steps.Add(step);
        }

        return clock;
    }

    /// <summary>Reads the file of a run with a base, and examines the segments that it does not cover.</summary>
    /// <param name="run">The run.</param>
    /// <param name="lastZxid">The end of its intact transactions.</param>
    /// <param name="read">Reads a segment.</param>
    public static RunClock Of(ArchiveRun run, long lastZxid, Func<ArchiveFile, Segment> read)
    {
        var clock = Load(run.Path) ?? new RunClock(run.Bases[0].Zxid, run.FirstTime.ToUnixTimeMilliseconds());
        if (clock.LastZxid >= lastZxid)
            return clock;
        var first = Math.Max(0, Array.FindLastIndex(run.Segments, file => file.Zxid <= clock.LastZxid));
        foreach (var segment in run.Segments[first..].Select(read))
        {
            for (var i = segment.IndexAfter(clock.LastZxid); i < segment.Count; i++)
            {
                var (end, stamp) = segment.StampOf(i);
                clock.Add(end, stamp, segment.MarkAt(i));
            }
        }

        return clock;
    }

    /// <summary>Examines the next batch. When it arrived is irrelevant, because that differs between servers.</summary>
    /// <param name="lastZxid">Its last transaction.</param>
    /// <param name="stamp">The time of its first transaction.</param>
    /// <param name="mark">The step that it records, if any.</param>
    public void Add(long lastZxid, long stamp, ClockMark? mark = null)
    {
        if (mark is not { After: var after })
        {
            Advance(lastZxid, stamp, FindUnmarkedStep(lastZxid, stamp));
            return;
        }

        Add(lastZxid - 1, stamp);
        var isDoubtful = after < stamp && MayCorrectLeap(stamp - after);
        Advance(lastZxid, after, new ClockStep(LastZxid, Last, Last, after - NoticeDelay, after, isDoubtful));
    }

    /// <summary>Corrects the start of a new run, which this server has dated, by the time of its first batch.</summary>
    public void StartBefore(long stamp) => Last = Math.Min(Last, stamp);

    /// <summary>Turns this into the clock of the next run, which inherits the doubts but not the steps.</summary>
    public void StartRun(long firstZxid, long firstTime)
    {
        Add(firstZxid, firstTime);
        Steps.Clear();
        (Last, Seen, Confirmed, IsCutOff) = (firstTime, 0, 0, false);
    }

    public void Save(string run, bool syncs) => StateFile.Write(Path.Combine(run, FileName), syncs, writer =>
    {
        foreach (var number in new[] { LastZxid, Last, Seen, Confirmed, longestLeap })
            writer.Int64(number);
        writer.Byte(Convert.ToByte(IsCutOff));
        writer.Byte(Convert.ToByte(Setback is not null));
        foreach (var step in Setback is null ? Steps : Steps.Prepend(Setback))
        {
            foreach (var number in new[] { step.Zxid, step.Last, step.Until, step.From, step.Next })
                writer.Int64(number);
            writer.Byte(Convert.ToByte(step.IsDoubtful));
        }
    });

    /// <summary>Finds a step between two leaders, or one that a leader of an earlier release did not mark.</summary>
    private ClockStep? FindUnmarkedStep(long lastZxid, long stamp)
    {
        var isNewLeader = Zxid.Epoch(lastZxid) != Zxid.Epoch(LastZxid);
        var until = isNewLeader ? Math.Max(Last, Confirmed) : Last;
        // A clock that was ahead may also have confirmed the run, without dating any write.
        if (stamp < until - Jitter)
            return new(LastZxid, Last, until, stamp, stamp, stamp >= Last - Jitter || MayCorrectLeap(until - stamp));
        // A pause that is as long as the last step back may be its correction, unless the leader would have marked it.
        if (Setback is { } back && (isNewLeader || !back.IsMeasured)
            && stamp - Last > Math.Max(Jitter, -back.Size - Jitter))
        {
            return new(LastZxid, Last, until, Math.Min(stamp, until - back.Size), stamp, back.IsDoubtful);
        }

        longestLeap = Math.Max(longestLeap, stamp - Last);
        return null;
    }

    private bool MayCorrectLeap(long setback) => longestLeap >= Math.Max(Jitter, setback - Jitter);

    private void Advance(long lastZxid, long stamp, ClockStep? step)
    {
        if (step is not null)
        {
            Steps.Add(step);
            (Seen, Confirmed) = (0, 0);
            var certain = Setback is { IsDoubtful: false } ? Setback : null;
            // An earlier step back stays open if it repeats later times.
            if (step.Size < -Jitter)
                Setback = certain?.Until > step.Until ? certain : step;
            else
                longestLeap = Math.Max(longestLeap, stamp - Last + (certain?.Size ?? 0));
        }

        (LastZxid, Last) = (lastZxid, step is null ? Math.Max(Last, stamp) : stamp);
        if (Last >= Setback?.Until - Jitter)
            Setback = null;
    }

    private static ClockStep ReadStep(ref ByteReader reader) =>
        new(reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Byte() != 0);
}
