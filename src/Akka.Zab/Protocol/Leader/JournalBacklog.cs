using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// The proposals that wait for the leader's own journal. The followers can commit without the leader's acknowledgement, so
/// the window of proposals does not bound them.
/// </summary>
internal sealed class JournalBacklog
{
    private readonly Queue<(long LastZxid, int Bytes)> batches = new();

    /// <summary>Bytes that wait.</summary>
    public long Bytes { get; private set; }

    public void Add(TxnBatch batch)
    {
        batches.Enqueue((batch.LastZxid, batch.Size));
        Bytes += batch.Size;
    }

    /// <summary>Notes that the journal holds everything up to this zxid.</summary>
    public void Written(long zxid)
    {
        while (batches.TryPeek(out var oldest) && oldest.LastZxid <= zxid)
            Bytes -= batches.Dequeue().Bytes;
    }
}
