namespace Akka.Zab.Tree;

/// <summary>A batch as its keeper knows it: as it came, or by its place in a <see cref="BatchRing"/>.</summary>
/// <param name="FirstZxid">Zxid of its first transaction.</param>
/// <param name="LastZxid">Zxid of its last transaction.</param>
/// <param name="Length">How many bytes it has.</param>
/// <param name="Whole">The batch; null if its bytes are in the ring.</param>
/// <param name="At">How many bytes the ring took before these.</param>
/// <param name="Checksum">Its <see cref="BatchChecksum"/>.</param>
internal readonly record struct KeptBatch(long FirstZxid, long LastZxid, int Length, TxnBatch? Whole, long At, long Checksum)
{
    /// <summary>How many transactions there are.</summary>
    public int Count => (int)(LastZxid - FirstZxid) + 1;

    public static KeptBatch Of(TxnBatch batch) =>
        new(batch.FirstZxid, batch.LastZxid, batch.Bytes.Length, batch, 0, BatchChecksum.Of(batch.Bytes));
}

/// <summary>
/// The ring keeps the bytes of the latest batches in blocks that it uses again. As arrays of their own they would live just
/// long enough to become old, and the collector would go through the whole tree again and again to find them dead. For one
/// owner on one thread.
/// </summary>
internal sealed class BatchRing
{
    private const int BlockBytes = 64 << 10;

    /// <summary>A longer batch is rare, and is not copied. No more than this is kept free, either.</summary>
    private const int Longest = 2 << 20;

    // By their numbers: block 0 has the first bytes that were ever taken.
    private readonly Dictionary<long, byte[]> blocks = [];
    private readonly Stack<byte[]> free = new();
    private long firstBlock;
    private long end;

    /// <summary>Takes the next batch.</summary>
    public KeptBatch Add(TxnBatch batch)
    {
        if (batch.Bytes.Length > Longest)
            return KeptBatch.Of(batch);
        var at = end;
        for (var rest = batch.Bytes.AsSpan(); !rest.IsEmpty;)
        {
            if (end % BlockBytes == 0)
                blocks.Add(end / BlockBytes, free.TryPop(out var block) ? block : new byte[BlockBytes]);
            var piece = Piece(end, rest.Length);
            rest[..piece.Length].CopyTo(piece);
            rest = rest[piece.Length..];
            end += piece.Length;
        }

        return KeptBatch.Of(batch) with { Whole = null, At = at };
    }

    /// <summary>A batch that is not forgotten yet. It stays as it is, whatever the ring takes later.</summary>
    public TxnBatch Read(in KeptBatch kept)
    {
        if (kept.Whole is { } whole)
            return whole;
        var bytes = GC.AllocateUninitializedArray<byte>(kept.Length);
        for (var done = 0; done < bytes.Length;)
        {
            var piece = Piece(kept.At + done, bytes.Length - done);
            piece.CopyTo(bytes.AsSpan(done));
            done += piece.Length;
        }

        return new TxnBatch(kept.FirstZxid, kept.LastZxid, bytes);
    }

    /// <summary>Forgets the oldest batch.</summary>
    public void Forget(in KeptBatch kept)
    {
        if (kept.Whole is null)
            FreeBefore(kept.At + kept.Length);
    }

    /// <summary>Forgets all batches.</summary>
    public void Clear() => FreeBefore(end);

    private void FreeBefore(long at)
    {
        for (; firstBlock < at / BlockBytes; firstBlock++)
        {
            if (blocks.Remove(firstBlock, out var block) && free.Count < Longest / BlockBytes)
                free.Push(block);
        }
    }

    private Span<byte> Piece(long at, int most)
    {
        var rest = blocks[at / BlockBytes].AsSpan((int)(at % BlockBytes));
        return rest[..Math.Min(most, rest.Length)];
    }
}
