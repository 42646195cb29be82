namespace Akka.Zab.Protocol;

/// <summary>
/// Keeps the leader from holding the tree twice. The speculative tree and the committed tree apply the same transactions
/// separately, so they share fewer and fewer znodes. After a number of proposed bytes, the speculative tree is rebuilt from
/// the committed tree and the few proposals after it.
/// </summary>
internal sealed class SpeculativeTreeRefresh(Peer peer) : PeerComponent(peer)
{
    private long proposedBytes;
    private bool isRunning;

    public void Proposed(Proposer proposer, int bytes)
    {
        proposedBytes += bytes;
        if (!isRunning && proposedBytes >= Settings.RefreshSpeculativeTreeAfter)
            Start(proposer);
    }

    private void Start(Proposer proposer)
    {
        isRunning = true;
        Peer.AskTree(tree =>
        {
            (isRunning, proposedBytes) = (false, 0);
            if (tree.LastZxid >= History.Log.Base)
                proposer.Renew(tree, History.Log.Between(tree.LastZxid, History.LastZxid));
        });
    }
}
