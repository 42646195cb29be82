namespace Akka.Zab.Tree;

/// <summary>A retained batch: either the batch itself, or its position in a <see cref="BatchRing"/>.</summary>
/// <param name="FirstZxid">Zxid of its first transaction.</param>
/// <param name="LastZxid">Zxid of its last transaction.</param>
/// <param name="Length">Its size in bytes.</param>
/// <param name="Whole">The batch; null if its bytes are in the ring.</param>
/// <param name="At">Its offset among all bytes ever added to the ring.</param>
/// <param name="Checksum">Its <see cref="BatchChecksum"/>.</param>
internal readonly record struct KeptBatch(long FirstZxid, long LastZxid, int Length, TxnBatch? Whole, long At, long Checksum)
{
    /// <summary>How many transactions there are.</summary>
    public int Count => (int)(LastZxid - FirstZxid) + 1;

    public static KeptBatch Of(TxnBatch batch) =>
        new(batch.FirstZxid, batch.LastZxid, batch.Bytes.Length, batch, 0, BatchChecksum.Of(batch.Bytes));
}

/// <summary>
/// Stores the bytes of recent batches in reusable blocks. Separate arrays would live just long enough to be promoted to
/// the oldest generation, and the GC would repeatedly scan the whole tree to free them. Not thread-safe.
/// </summary>
internal sealed class BatchRing
{
    private const int BlockBytes = 64 << 10;

    /// <summary>Larger batches are rare, and are not copied. Also the limit for pooled free blocks.</summary>
    private const int Longest = 2 << 20;

    // Keyed by block number; block 0 holds the first bytes ever added.
    private readonly Dictionary<long, byte[]> blocks = [];
    private readonly Stack<byte[]> free = new();
    private long firstBlock;
    private long end;

    /// <summary>Appends a batch.</summary>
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

    /// <summary>Returns a retained batch. Later additions to the ring do not affect the result.</summary>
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
