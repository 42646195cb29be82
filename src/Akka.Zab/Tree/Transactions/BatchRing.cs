namespace Akka.Zab.Tree;

/// <summary>A retained batch: either the batch itself, or its position in a <see cref="BatchRing"/>.</summary>
/// <param name="FirstZxid">Zxid of its first transaction.</param>
/// <param name="LastZxid">Zxid of its last transaction.</param>
/// <param name="Length">Its size in bytes, with its authors.</param>
/// <param name="AuthorsLength">How many of those bytes are authors; in the ring they follow the transactions.</param>
/// <param name="Whole">The batch; null if its bytes are in the ring.</param>
/// <param name="At">Its offset among all bytes ever added to the ring.</param>
/// <param name="Checksum">Its <see cref="BatchChecksum"/>.</param>
internal readonly record struct KeptBatch(
    long FirstZxid, long LastZxid, int Length, int AuthorsLength, TxnBatch? Whole, long At, long Checksum)
{
    /// <summary>How many transactions there are.</summary>
    public int Count => (int)(LastZxid - FirstZxid) + 1;

    public static KeptBatch Of(TxnBatch batch) =>
        new(batch.FirstZxid, batch.LastZxid, batch.Size, batch.Size - batch.Bytes.Length, batch, 0, BatchChecksum.Of(batch.Bytes));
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
        if (batch.Size > Longest)
            return KeptBatch.Of(batch);
        var at = end;
        Append(batch.Bytes);
        Append(batch.Authors);
        return KeptBatch.Of(batch) with { Whole = null, At = at };
    }

    /// <summary>Returns a retained batch. Later additions to the ring do not affect the result.</summary>
    public TxnBatch Read(in KeptBatch kept)
    {
        if (kept.Whole is { } whole)
            return whole;
        var length = kept.Length - kept.AuthorsLength;
        return new TxnBatch(kept.FirstZxid, kept.LastZxid, Copy(kept.At, length))
        {
            Authors = kept.AuthorsLength == 0 ? null : Copy(kept.At + length, kept.AuthorsLength),
        };
    }

    /// <summary>Forgets the oldest batch.</summary>
    public void Forget(in KeptBatch kept)
    {
        if (kept.Whole is null)
            FreeBefore(kept.At + kept.Length);
    }

    /// <summary>Forgets all batches.</summary>
    public void Clear() => FreeBefore(end);

    private void Append(ReadOnlySpan<byte> rest)
    {
        while (!rest.IsEmpty)
        {
            if (end % BlockBytes == 0)
                blocks.Add(end / BlockBytes, free.TryPop(out var block) ? block : new byte[BlockBytes]);
            var piece = Piece(end, rest.Length);
            rest[..piece.Length].CopyTo(piece);
            rest = rest[piece.Length..];
            end += piece.Length;
        }
    }

    private byte[] Copy(long at, int length)
    {
        var bytes = GC.AllocateUninitializedArray<byte>(length);
        for (var done = 0; done < length;)
        {
            var piece = Piece(at + done, length - done);
            piece.CopyTo(bytes.AsSpan(done));
            done += piece.Length;
        }

        return bytes;
    }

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
