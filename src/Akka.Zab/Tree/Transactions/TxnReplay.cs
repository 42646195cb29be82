namespace Akka.Zab.Tree;

/// <summary>Applies stored transactions, whose results no client awaits.</summary>
internal static class TxnReplay
{
    /// <summary>Applies the transactions of a batch that follow a zxid.</summary>
    public static void Replay(this TreeEdit edit, TxnBatch batch, long after = long.MinValue)
    {
        foreach (ref readonly var txn in TxnCodec.Decode(batch).AsSpan())
        {
            if (txn.Header.Zxid > after)
                edit.ApplyUnanswered(txn);
        }
    }
}
