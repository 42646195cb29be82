namespace Akka.Zab.Tree;

/// <summary>
/// The unit of history: transactions with consecutive zxids of one epoch, encoded once by the leader that proposed
/// them, and journalled, sent and replayed as these bytes.
/// </summary>
/// <param name="FirstZxid">Zxid of the first transaction.</param>
/// <param name="LastZxid">Zxid of the last transaction.</param>
/// <param name="Bytes">The encoded transactions with their checksum. Never changed.</param>
internal sealed record TxnBatch(long FirstZxid, long LastZxid, byte[] Bytes)
{
    /// <summary>How many transactions there are.</summary>
    public int Count => (int)(LastZxid - FirstZxid) + 1;

    /// <summary>
    /// Who made each transaction, in the format of <see cref="AuthorCodec"/>; null if no author is known. It is outside
    /// <see cref="Bytes"/>, so servers agree on a batch whether or not they store its authors.
    /// </summary>
    public byte[]? Authors { get; init; }

    /// <summary>The bytes of the transactions and their authors, as limits on memory and disk count them.</summary>
    public int Size => Bytes.Length + (Authors?.Length ?? 0);
}
