using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// What the leader has proposed and not committed yet, and how far each voter's journal holds history. An
/// acknowledgement counts only on a link of this epoch whose learner has acknowledged NEWLEADER; commits are
/// cumulative.
/// </summary>
internal sealed class ProposalWindow(IQuorum quorum, long committed)
{
    private readonly QuorumCount held = new(quorum);
    private readonly Queue<(long Last, int Txns, int Bytes)> outstanding = new();

    /// <summary>Everything up to here is committed.</summary>
    public long Committed { get; private set; } = committed;

    /// <summary>How many batches are proposed and not committed.</summary>
    public int OutstandingBatches => outstanding.Count;

    /// <summary>How many transactions are in them.</summary>
    public int OutstandingTxns { get; private set; }

    /// <summary>Their bytes.</summary>
    public long OutstandingBytes { get; private set; }

    /// <summary>Whether a quorum holds the history with which the epoch begins: NEWLEADER is acknowledged.</summary>
    public bool IsEstablished => held.HasQuorum;

    /// <summary>The servers that have acknowledged NEWLEADER and are still there.</summary>
    public ref readonly ServerSet Synced => ref held.Servers;

    /// <summary>A batch is proposed.</summary>
    public void Propose(TxnBatch batch)
    {
        outstanding.Enqueue((batch.LastZxid, batch.Count, batch.Size));
        OutstandingTxns += batch.Count;
        OutstandingBytes += batch.Size;
    }

    /// <summary>
    /// A server has acknowledged NEWLEADER: its journal holds the epoch, and history up to <paramref name="zxid"/>.
    /// </summary>
    public void Join(int server, long zxid) => held.Reach(server, zxid);

    /// <summary>A server's link is gone, and with it what it said on it.</summary>
    public void Leave(int server) => held.Forget(server);

    /// <summary>
    /// A synchronised server's journal holds everything up to <paramref name="zxid"/>. Ignored from any other.
    /// </summary>
    public void Acknowledge(int server, long zxid)
    {
        if (held.Servers.Contains(server))
            held.Reach(server, zxid);
    }

    /// <summary>Commits what a quorum holds. True if there was something to commit.</summary>
    public bool Advance()
    {
        var reached = held.ReachedByQuorum(Committed);
        if (reached == Committed)
            return false;
        Committed = reached;
        while (outstanding.TryPeek(out var oldest) && oldest.Last <= reached)
        {
            outstanding.Dequeue();
            OutstandingTxns -= oldest.Txns;
            OutstandingBytes -= oldest.Bytes;
        }

        return true;
    }
}
