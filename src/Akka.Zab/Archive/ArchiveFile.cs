using System.Globalization;

namespace Akka.Zab.Archive;

/// <summary>
/// A base or a segment. Its name has its zxid and time, so that a listing of the folder locates any point in history.
/// </summary>
/// <param name="Zxid">For a base, the zxid of its tree; for a segment, the zxid that its first transaction follows.</param>
/// <param name="Time">A time at which the tree with that zxid was current.</param>
/// <param name="Path">The file's path.</param>
/// <param name="Bytes">The file's length, with that of a segment's linked file.</param>
internal sealed record ArchiveFile(long Zxid, DateTimeOffset Time, string Path, long Bytes)
{
    /// <summary>Appended to the name of a base until it is complete.</summary>
    public const string PartialExtension = OwnerOnly.PartialExtension;

    /// <summary>Replaces a segment's extension in the name of the journal's file that has its batches.</summary>
    public const string LinkExtension = ".rows";

    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";
    private static readonly Pattern Base = new("backup", ".zab");
    private static readonly Pattern Segment = new("after", ".segment");

    public static string LinkOf(string segment) => System.IO.Path.ChangeExtension(segment, LinkExtension);

    /// <summary>Returns the linked files in a run's folder whose segments are gone.</summary>
    public static string[] UnusedLinksIn(string run) => Array.FindAll(
        Directory.GetFiles(run, $"*{LinkExtension}"),
        static link => !File.Exists(System.IO.Path.ChangeExtension(link, Segment.Extension)));

    public static string NameOfBase(long zxid, DateTimeOffset time) => Base.Format(zxid, time);

    public static string NameOfSegment(long afterZxid, DateTimeOffset time) => Segment.Format(afterZxid, time);

    /// <summary>Returns the bases among the files, oldest first.</summary>
    public static ArchiveFile[] BasesIn(string[] files) => Base.Select(files);

    /// <summary>Returns the segments among the files, oldest first.</summary>
    public static ArchiveFile[] SegmentsIn(string[] files)
    {
        var listed = files.ToHashSet();
        return Array.ConvertAll(Segment.Select(files), segment =>
            listed.Contains(LinkOf(segment.Path)) && new FileInfo(LinkOf(segment.Path)) is { Exists: true } link
                ? segment with { Bytes = segment.Bytes + link.Length }
                : segment);
    }

    private sealed record Pattern(string Prefix, string Extension)
    {
        public string Format(long zxid, DateTimeOffset time) =>
            $"{Prefix}-{time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}-{Tree.Zxid.Text(zxid)}{Extension}";

        public ArchiveFile[] Select(string[] files) =>
            [.. files.Select(path => Parse(new FileInfo(path))).OfType<ArchiveFile>().OrderBy(static file => (file.Zxid, file.Time))];

        // A file that was deleted since it was listed does not exist, and has no length.
        private ArchiveFile? Parse(FileInfo file) =>
            file.Extension == Extension && file.Name[..^Extension.Length].Split('-') is [var prefix, var time, ['0', 'x', .. var hex]]
            && prefix == Prefix
            && DateTimeOffset.TryParseExact(time, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var parsed)
            && long.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var zxid)
            && file.Exists
                ? new ArchiveFile(zxid, parsed, file.FullName, file.Length)
                : null;
    }
}
