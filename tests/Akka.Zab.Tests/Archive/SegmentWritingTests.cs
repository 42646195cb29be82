using Akka.Zab.Archive;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Archive;

public sealed class SegmentWritingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Only_the_open_segment_is_unsynced()
    {
        using var writer = new ArchiveFolderWriter(_folder, segmentBytes: 1000);
        writer.StartRun(ZnodeTree.Empty, DateTimeOffset.UnixEpoch);
        for (var i = 1u; i <= 4; i++)
            writer.Append(Batch(i, 1000));
        writer.Flush();

        var segments = Assert.Single(ArchiveRun.List(_folder)).Segments;
        Assert.Equal(4, segments.Length);
        Assert.Equal([segments[^1].Path], writer.Unsynced);
    }

    [Fact]
    public void A_large_batch_is_written_in_order_and_without_a_copy()
    {
        using var writer = new ArchiveFolderWriter(_folder);
        writer.StartRun(ZnodeTree.Empty, DateTimeOffset.UnixEpoch);
        TxnBatch[] batches = [Batch(1, 10), Batch(2, 1_000_000) with { Authors = [1, 2, 3] }, Batch(3, 10)];

        var before = GC.GetAllocatedBytesForCurrentThread();
        Array.ForEach(batches, writer.Append);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);

        writer.Flush();
        var segment = Segment.Read(Assert.Single(Assert.Single(ArchiveRun.List(_folder)).Segments));
        Assert.Equal(writer.BytesSinceBase + Segment.HeaderBytes, segment.IntactBytes);
        Assert.All(batches, (batch, i) => Assert.Equal(batch.Bytes, segment[i].Bytes));
        Assert.Equal(batches[1].Authors, segment[1].Authors);
    }

    private static TxnBatch Batch(uint counter, int valueBytes)
    {
        var encoder = new BatchEncoder();
        encoder.Add(new(new(Zxid.Of(1, counter), counter, 0, 0), new SetDataTxn("/", new byte[valueBytes], 0)));
        return encoder.Finish();
    }
}
