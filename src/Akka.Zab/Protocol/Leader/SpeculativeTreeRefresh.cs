namespace Akka.Zab.Protocol;

/// <summary>
/// Keeps the leader from holding the tree twice. The speculative tree and the committed tree apply the same transactions
/// separately, so they share fewer and fewer znodes. After a number of proposed bytes, the speculative tree is rebuilt from
/// the committed tree and the few proposals after it.
/// </summary>
internal sealed class SpeculativeTreeRefresh(PeerHost host, PeerHistory history) : PeerComponent(host)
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
        Host.AskTree(tree =>
        {
            (isRunning, proposedBytes) = (false, 0);
            if (tree.LastZxid >= history.Log.Base)
                proposer.Renew(tree, history.Log.Between(tree.LastZxid, history.LastZxid));
        });
    }
}
