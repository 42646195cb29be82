using System.Globalization;

namespace Akka.Zab.Archive;

/// <summary>
/// A subfolder of an archive, whose segments follow each other without a gap. A new segment starts at every base.
/// </summary>
/// <param name="Timeline">The history that the run belongs to. Zxids may repeat between timelines.</param>
/// <param name="Number">The run's position in the archive.</param>
/// <param name="Path">The subfolder.</param>
/// <param name="Bases">The complete bases, oldest first. A run without one cannot be read.</param>
/// <param name="Segments">The segments, oldest first.</param>
internal sealed record ArchiveRun(int Timeline, int Number, string Path, ArchiveFile[] Bases, ArchiveFile[] Segments)
{
    public long Bytes => Bases.Concat(Segments).Sum(static file => file.Bytes);

    /// <summary>Since when the first base was current. A segment's name has the time of the write before it.</summary>
    public DateTimeOffset FirstTime => (Array.Find(Segments, file => file.Zxid == Bases[0].Zxid) ?? Bases[0]).Time;

    /// <summary>Reads the name of a run's folder; returns null for any other name.</summary>
    public static (int Timeline, int Number)? Parse(string name) =>
        name.Split('-') is ["timeline", var timelineText, "run", var numberText]
        && int.TryParse(timelineText, NumberStyles.None, CultureInfo.InvariantCulture, out var timeline)
        && int.TryParse(numberText, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? (timeline, number)
            : null;

    public static string NameOf(int timeline, int number) =>
        string.Create(CultureInfo.InvariantCulture, $"timeline-{timeline}-run-{number}");

    /// <summary>Lists the runs of an archive, oldest first; none if the folder is missing. Other files are ignored.</summary>
    public static List<ArchiveRun> List(string folder)
    {
        var runs = new List<ArchiveRun>();
        foreach (var run in IfPresent(() => new DirectoryInfo(folder).GetDirectories()))
        {
            if (Parse(run.Name) is var (timeline, number))
            {
                // Retention deletes a base before its segments, so a base that still exists afterwards has all of them.
                var files = ListFiles(run.FullName);
                var segments = ArchiveFile.SegmentsIn(files);
                runs.Add(new ArchiveRun(timeline, number, run.FullName, ArchiveFile.BasesIn(files), segments));
            }
        }

        return [.. runs.OrderBy(static run => (run.Timeline, run.Number))];
    }

    /// <summary>Returns the run without the segments that precede its first base, which have no tree to start from.</summary>
    public ArchiveRun FromFirstBase() => this with { Segments = [.. Segments.Where(segment => segment.Zxid >= Bases[0].Zxid)] };

    /// <summary>Lists a folder until the result repeats, because one listing can miss a new file and yet include a newer one.</summary>
    private static string[] ListFiles(string folder)
    {
        const int attempts = 10;
        string[] files = [];
        for (var i = 0; i < attempts; i++)
        {
            var previous = files;
            files = IfPresent(() => Directory.GetFiles(folder));
            if (files.SequenceEqual(previous))
                break;
        }

        return files;
    }

    private static T[] IfPresent<T>(Func<T[]> list)
    {
        try
        {
            return list();
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }
}
