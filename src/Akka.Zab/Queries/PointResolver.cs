using System.Globalization;
using Akka.Zab.Archive;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Queries;

/// <summary>Finds points in an archive, and explains why one is not there.</summary>
/// <param name="archive">The archive.</param>
/// <param name="present">The current tree's zxid. The archive may be further, or behind if it cannot be written.</param>
/// <param name="cancellationToken">Cancels the reading.</param>
internal sealed class PointResolver(ArchiveReader archive, long present, CancellationToken cancellationToken)
{
    public ArchiveExtent Extent { get; } = archive.Extent() is { IsEmpty: false } extent
        ? extent
        : throw new HistoryUnavailableException(
            HistoryUnavailableReason.Unreadable, "The server has not written any history yet. Try again, or see its log.");

    public static string Describe(HistoryPosition position) =>
        string.Create(CultureInfo.InvariantCulture, $"{position.Time.UtcDateTime:yyyy-MM-dd HH:mm:ss.fff} UTC (zxid 0x{position.Zxid:x})");

    /// <summary>Returns the first and the last position of each retained period.</summary>
    public IEnumerable<HistoryPosition> Ends() =>
    [
        FirstOf(Extent.Ranges[0]),
        .. Extent.Ranges.Zip(Extent.Ranges.Skip(1)).Where(static pair => pair.First.LastZxid != pair.Second.FirstZxid)
            .SelectMany(static pair => new[] { LastOf(pair.First), FirstOf(pair.Second) }),
        Resolve(HistoryPoint.FromZxid(Math.Min(present, Extent.LastZxid))),
    ];

    /// <summary>Returns the last transaction at or before a point. Null is the present.</summary>
    /// <exception cref="HistoryUnavailableException">The archive does not have the point.</exception>
    public HistoryPosition Resolve(HistoryPoint? point)
    {
        var zxid = point?.Time is { } time ? ZxidAt(time) : point?.Zxid ?? present;
        if (zxid > present)
            throw new HistoryUnavailableException(
                HistoryUnavailableReason.Future,
                $"The zxid 0x{zxid:x} is in the future: the server's last transaction is zxid 0x{present:x}.");
        if (zxid > Extent.LastZxid) throw Behind();
        if (zxid < Extent.FirstZxid) throw NotRetained();
        var range = Extent.RangeOf(zxid) ?? throw GapBefore(Extent.Ranges.First(range => range.FirstZxid > zxid));
        var batch = archive.Backwards(zxid, cancellationToken).FirstOrDefault();
        if (!Zxid.Names(zxid, Math.Min(zxid, batch?.LastZxid ?? range.FirstZxid))) throw NoTransaction(zxid);
        if (batch is null) return FirstOf(range);
        var header = TxnCodec.Decode(batch)[Math.Min(zxid, batch.LastZxid) - batch.FirstZxid].Header;
        return new HistoryPosition(header.Zxid, HistoryCodec.TimeOf(header.Time));
    }

    /// <summary>Returns the zxid after which a listing starts. Nothing is missing before the first transaction of an ensemble.</summary>
    public long StartOfListing(HistoryPoint? since)
    {
        try
        {
            return since is null ? Extent.FirstZxid : Widest(since, Enumerable.Min);
        }
        catch (HistoryUnavailableException e)
            when (e.Reason == HistoryUnavailableReason.NotRetained && Extent.FirstZxid == 0)
        {
            return 0;
        }
    }

    /// <summary>Returns the zxid with which a listing ends.</summary>
    public long EndOfListing(HistoryPoint? until) => Widest(until, Enumerable.Max);

    /// <summary>Returns the batch that has a transaction.</summary>
    /// <exception cref="HistoryUnavailableException">The archive does not have the transaction, or there was none.</exception>
    public TxnBatch BatchOf(long zxid)
    {
        if (zxid == 0 || Resolve(HistoryPoint.FromZxid(zxid)).Zxid != zxid) throw NoTransaction(zxid);
        return Backwards(zxid, zxid - 1).First();
    }

    /// <summary>Returns the batches with transactions up to a retained zxid and after another, newest first.</summary>
    /// <exception cref="HistoryUnavailableException">The next batch is missing.</exception>
    public IEnumerable<TxnBatch> Backwards(long last, long after)
    {
        while (last > after)
        {
            var first = Math.Max(after, RangeWith(last).FirstZxid);
            foreach (var batch in archive.Backwards(last, cancellationToken).TakeWhile(batch => batch.LastZxid > first)) yield return batch;
            last = first;
        }
    }

    /// <summary>Returns the range that has the transaction of a retained zxid. A range lacks the transaction of its first tree.</summary>
    public ArchiveRange RangeWith(long zxid) =>
        Extent.Ranges.FirstOrDefault(range => range.FirstZxid < zxid && zxid <= range.LastZxid) ?? throw GapBefore(Extent.RangeOf(zxid)!);

    /// <summary>Describes what is missing before a retained period.</summary>
    private HistoryUnavailableException GapBefore(ArchiveRange range) =>
        Extent.Ranges.LastOrDefault(earlier => earlier.LastZxid < range.FirstZxid) is not { } previous ? NotRetained() : new(
            HistoryUnavailableReason.Gap,
            $"The server's history has a gap from {Describe(LastOf(previous))} to {Describe(FirstOf(range))}, for example because it "
            + "caught up from a snapshot. Ask another server, or for a period before or after the gap.");

    private static HistoryUnavailableException NoTransaction(long zxid) =>
        new(HistoryUnavailableReason.NoSuchTransaction, Zxid.NoTransaction(zxid));

    private static HistoryPosition FirstOf(ArchiveRange range) => new(range.FirstZxid, range.FirstTime);

    private static HistoryPosition LastOf(ArchiveRange range) => new(range.LastZxid, range.LastTime);

    /// <summary>A listing is how users find the zxid for an ambiguous time, so it covers every meaning.</summary>
    private long Widest(HistoryPoint? point, Func<IEnumerable<long>, long> choose) =>
        Resolve(point?.Time is { } time ? HistoryPoint.FromZxid(ZxidAt(time, choose)) : point).Zxid;

    private long ZxidAt(DateTimeOffset time, Func<IEnumerable<long>, long>? choose = null)
    {
        try
        {
            return archive.Find(time, cancellationToken) is (var zxid, not null) ? Math.Min(present, zxid) : present;
        }
        catch (NotArchivedException e) when (e.Candidates.Count > 0)
        {
            return choose is null
                ? throw new HistoryUnavailableException(HistoryUnavailableReason.Gap, e.Message)
                : Math.Min(present, choose(e.Candidates));
        }
        catch (NotArchivedException e) when (e.Reason is NotArchivedReason.TooOld or NotArchivedReason.Gap)
        {
            throw GapBefore(Extent.Ranges.FirstOrDefault(range => range.FirstTime > time) ?? Extent.Ranges[0]);
        }
    }

    private HistoryUnavailableException NotRetained() => new(
        HistoryUnavailableReason.NotRetained,
        $"The server's history only goes back to {Describe(FirstOf(Extent.Ranges[0]))}. "
        + (Extent.FirstZxid == 0
            ? "It starts with the empty tree, so nothing has expired. Give a later point, or 0x0 for that tree."
            : "The settings akka.zab.history.retention and akka.zab.history.max-size say how much it keeps."));

    private HistoryUnavailableException Behind() => new(
        HistoryUnavailableReason.Unreadable,
        $"The server's history ends at {Describe(LastOf(Extent.Ranges[^1]))}, because the server cannot write it or "
        + "has not joined a quorum. "
        + "Its log says why. Ask another server, or for an earlier point.");
}
