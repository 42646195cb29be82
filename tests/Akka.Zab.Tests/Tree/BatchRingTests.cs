using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Tree;

public class BatchRingTests
{
    private readonly BatchRing ring = new();

    /// <summary>Lengths around that of a block, and one that is too long to be copied.</summary>
    [Fact]
    public void Batches_read_back_unchanged_after_later_additions_and_removals()
    {
        int[] lengths = [0, 1, 200, 65_535, 65_536, 65_537, 300_000, 2_100_000];
        var random = new Random(1);
        var kept = new Queue<(byte[] Bytes, KeptBatch Kept)>();
        for (var zxid = 1; zxid <= 400; zxid++)
        {
            var bytes = new byte[lengths[random.Next(lengths.Length)]];
            random.NextBytes(bytes.AsSpan(0, Math.Min(bytes.Length, 300_000)));
            kept.Enqueue((bytes, ring.Add(new TxnBatch(zxid, zxid, bytes))));
            while (kept.Count > random.Next(12))
                ring.Forget(kept.Dequeue().Kept);

            Assert.All(kept, one => Assert.True(one.Bytes.AsSpan().SequenceEqual(ring.Read(one.Kept).Bytes)));
            if (zxid % 100 != 50)
                continue;
            ring.Clear();
            kept.Clear();
        }
    }

    [Fact]
    public void The_blocks_of_forgotten_batches_are_reused()
    {
        var batch = new TxnBatch(1, 1, new byte[50_000]);
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var i = 0; i < 1000; i++)
            ring.Forget(ring.Add(batch));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, batch.Bytes.Length, 5 * batch.Bytes.Length);
    }
}
