using System.Buffers.Binary;

namespace Akka.Zab.Tree;

/// <summary>
/// Gathers transactions into one <see cref="TxnBatch"/> after the other. For one owner on one thread.
/// </summary>
internal sealed class BatchEncoder
{
    private readonly ByteWriter content = new(64 * 1024);
    private readonly ByteWriter head = new(64);
    private readonly List<LoggedTxn> txns = [];
    private long firstZxid;
    private long lastZxid;
    private long lastTime;

    /// <summary>How many transactions were added since the last batch.</summary>
    public int Count => txns.Count;

    /// <summary>About how many bytes they take.</summary>
    public int Length => content.Length;

    /// <exception cref="ArgumentException">The zxid does not follow the one before.</exception>
    public void Add(in LoggedTxn txn) => TryAdd(txn, int.MaxValue);

    /// <summary>Adds a transaction, unless it takes more than so many bytes.</summary>
    /// <exception cref="ArgumentException">The zxid does not follow the one before.</exception>
    public bool TryAdd(in LoggedTxn txn, int maxBytes)
    {
        var zxid = txn.Header.Zxid;
        if (Count == 0)
            firstZxid = zxid;
        else if (zxid != lastZxid + 1 || zxid >> 32 != lastZxid >> 32)
            throw new ArgumentException($"Transaction 0x{zxid:x} cannot follow 0x{lastZxid:x} in a batch.");
        // A few long identities in the ACLs of many znodes are little in memory, and may be more than there is as bytes.
        if (TxnCodec.LeastBytes(txn.Body) > maxBytes)
            return false;
        var before = content.Length;
        TxnCodec.Write(content, txn, lastTime);
        if (content.Length - before > maxBytes)
        {
            content.CutTo(before);
            return false;
        }

        lastZxid = zxid;
        lastTime = txn.Header.Time;
        txns.Add(txn);
        return true;
    }

    /// <summary>The batch of what was added since the last one; there must be something.</summary>
    public TxnBatch Finish() => Finish(out _);

    /// <summary>The same, with what it was made from, and optionally with its <see cref="TxnBatch.Authors"/>.</summary>
    public TxnBatch Finish(out LoggedTxn[] made, byte[]? authors = null)
    {
        if (Count == 0)
            throw new InvalidOperationException("A batch must contain a transaction.");
        head.Clear();
        head.Byte(TxnCodec.Version);
        head.UInt32(0);
        head.Count(Count);
        head.Int64(firstZxid);
        var bytes = GC.AllocateUninitializedArray<byte>(head.Length + content.Length);
        head.Written.CopyTo(bytes);
        content.Written.CopyTo(bytes.AsSpan(head.Length));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(1), Checksum.Crc32C(bytes.AsSpan(TxnCodec.ChecksumEnd)));
        content.Clear();
        made = [.. txns];
        txns.Clear();
        lastTime = 0;
        return new TxnBatch(firstZxid, lastZxid, bytes) { Authors = authors };
    }
}
