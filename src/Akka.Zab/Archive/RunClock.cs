using Akka.Zab.Tree;

namespace Akka.Zab.Archive;

/// <summary>
/// What a run knows about time: where the leader's clock stepped, and until when the run was current. Times are Unix
/// milliseconds. For one thread.
/// </summary>
internal sealed class RunClock(long zxid, long time)
{
    public const string FileName = "clock";

    /// <summary>The largest difference that is never taken for a step.</summary>
    public const long Jitter = 500;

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
        while (reader.Remaining > 0)
            clock.Steps.Add(ReadStep(ref reader));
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
                clock.Add(end, stamp);
            }
        }

        return clock;
    }

    /// <summary>Examines the next batch.</summary>
    /// <param name="lastZxid">Its last transaction.</param>
    /// <param name="stamp">Its time.</param>
    /// <param name="elapsed">The monotonic time since the previous batch; null if it was not measured.</param>
    /// <param name="tolerance">How much the delay of a commit may add to the measured time, or take from it.</param>
    public void Add(long lastZxid, long stamp, long? elapsed = null, long tolerance = Jitter)
    {
        var until = Last + elapsed ?? Math.Max(Last, Confirmed);
        var leap = stamp - Last - (elapsed ?? 0);
        // A pause that is as long as the last step back may be its correction.
        var corrects = Setback is { } open && leap > Jitter && leap >= -open.Size - tolerance;
        ClockStep? step = null;
        if (stamp < until - tolerance || stamp < Last - Jitter)
        {
            // A clock that was ahead may also have confirmed the run, without dating any write.
            step = Step(isDoubtful: longestLeap >= Math.Max(Jitter, until - stamp - tolerance)
                || (elapsed is null && stamp >= Last));
            // An earlier step back stays open if it repeats later times.
            Setback = Setback is { IsDoubtful: false } earlier && earlier.Until > until ? earlier : step;
        }
        else if (elapsed is null ? corrects : leap > tolerance)
        {
            step = Step(isDoubtful: elapsed is null && Setback!.IsDoubtful);
            longestLeap = Math.Max(longestLeap, leap + (Setback is { IsDoubtful: false } back ? back.Size : 0));
        }
        else if (elapsed is null)
        {
            longestLeap = Math.Max(longestLeap, leap);
        }

        if (step is not null)
        {
            Steps.Add(step);
            (Seen, Confirmed) = (0, 0);
        }

        (LastZxid, Last) = (lastZxid, step is null ? Math.Max(Last, stamp) : stamp);
        if (Last >= Setback?.Until - Jitter)
            Setback = null;

        ClockStep Step(bool isDoubtful) => new(LastZxid, Last, until, stamp - (elapsed ?? 0), stamp, isDoubtful);
    }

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

    private static ClockStep ReadStep(ref ByteReader reader) =>
        new(reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Int64(), reader.Byte() != 0);
}
