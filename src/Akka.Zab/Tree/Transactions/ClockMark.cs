namespace Akka.Zab.Tree;

/// <summary>
/// A leader's record that its wall clock has stepped. It is a batch of two transactions that change nothing, so that
/// every release can apply it. Their times are the same moment by the old and by the new clock, in Unix milliseconds.
/// </summary>
internal readonly record struct ClockMark(long Before, long After)
{
    /// <summary>The largest difference that is never taken for a step, in milliseconds.</summary>
    public const long Jitter = 500;

    public const int TxnCount = 2;

    private const int MaxBytes = 96;

    /// <summary>False if a batch need not be decoded to look for a mark.</summary>
    public static bool MayBeIn(long txns, int bytes) => txns == TxnCount && bytes <= MaxBytes;

    /// <summary>Returns null for any other batch.</summary>
    public static ClockMark? Read(TxnBatch batch) => MayBeIn(batch.Count, batch.Bytes.Length)
        && TxnCodec.Decode(batch) is [{ Body: CheckTxn, Header.SessionId: 0 } before, { Body: CheckTxn } after]
            ? new ClockMark(before.Header.Time, after.Header.Time)
            : null;

    public LoggedTxn[] ToTxns(long firstZxid) =>
    [
        new(new TxnHeader(firstZxid, Before, 0, 0), CheckTxn.Instance),
        new(new TxnHeader(firstZxid + 1, After, 0, 0), CheckTxn.Instance),
    ];
}
