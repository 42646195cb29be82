namespace Akka.Zab.Archive;

/// <summary>What one timeline of an archive retains.</summary>
/// <param name="Ranges">The ranges, oldest first, with a gap between any two.</param>
/// <param name="Bytes">The size of their files.</param>
internal sealed record ArchiveExtent(IReadOnlyList<ArchiveRange> Ranges, long Bytes)
{
    /// <summary>True if nothing is retained; the first and last zxid and time then throw.</summary>
    public bool IsEmpty => Ranges.Count == 0;

    public long FirstZxid => Ranges[0].FirstZxid;

    public DateTimeOffset FirstTime => Ranges[0].FirstTime;

    public long LastZxid => Ranges[^1].LastZxid;

    public DateTimeOffset LastTime => Ranges[^1].LastTime;

    /// <summary>Returns the range that has the tree at a zxid; null if there is none.</summary>
    public ArchiveRange? RangeOf(long zxid) => Ranges.LastOrDefault(range => range.FirstZxid <= zxid && zxid <= range.LastZxid);
}

/// <summary>A range without gaps: the tree at its first zxid, and every later transaction up to its last zxid.</summary>
/// <param name="FirstZxid">The zxid of the oldest tree.</param>
/// <param name="FirstTime">The earliest time at which that tree is known to have been current.</param>
/// <param name="LastZxid">The zxid of the newest tree.</param>
/// <param name="LastTime">The latest time at which that tree is known to have been current.</param>
/// <param name="Bases">The stored trees, oldest first.</param>
internal sealed record ArchiveRange(
    long FirstZxid, DateTimeOffset FirstTime, long LastZxid, DateTimeOffset LastTime, IReadOnlyList<ArchiveFile> Bases)
{
    /// <summary>The ensemble at the end of the range; 0 if unknown, and for a standalone server.</summary>
    public long EnsembleId { get; init; }

    /// <summary>Why the ensemble may have had later writes, as a clause; null if nothing suggests it.</summary>
    public string? Doubt { get; init; }
}
