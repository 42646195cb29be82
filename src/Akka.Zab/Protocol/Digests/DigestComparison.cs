using Akka.Actor;
using Akka.Event;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// One server's part in comparing trees: it computes the digest of its tree at a zxid, and compares it with the digests that
/// other servers send for that zxid, whichever comes first. A mismatch is counted each time, and logged once for each server
/// until the digests match again.
/// </summary>
internal sealed class DigestComparison(PeerHost host, PeerHistory history)
{
    private readonly Dictionary<int, long> early = [];
    private readonly HashSet<int> logged = [];
    private IActorRef? worker;
    private long zxid = -1;
    private long? own;

    /// <summary>How many mismatches this server has found since it started.</summary>
    public long Mismatches { get; private set; }

    /// <summary>The servers whose last digest differed.</summary>
    public ServerSet Diverged => new([.. logged]);

    /// <summary>Starts a comparison at the last commit, and abandons the one before it.</summary>
    public void Begin()
    {
        Cancel();
        zxid = history.Committed;
        // The request follows that commit in the replica's mailbox, and precedes the next one.
        host.AskTree(tree =>
        {
            if (tree.LastZxid == zxid && worker is null && own is null)
                worker = host.Spawn(DigestWorker.Props(tree, host.Me));
        });
    }

    /// <summary>Takes this server's digest. False if it belongs to an abandoned comparison.</summary>
    public bool TakeOwn(DigestComputed computed)
    {
        if (worker is null || !worker.Equals(host.From))
            return false;
        (worker, own) = (null, computed.Digest);
        foreach (var (server, digest) in early)
            Compare(server, digest);
        early.Clear();
        return true;
    }

    /// <summary>Takes another server's digest; ignores one of another comparison.</summary>
    public void Take(int server, TreeDigest theirs)
    {
        if (theirs.Zxid != zxid)
            return;
        if (own is null)
            early[server] = theirs.Digest;
        else
            Compare(server, theirs.Digest);
    }

    /// <summary>Abandons the comparison, and releases its tree.</summary>
    public void Cancel()
    {
        if (worker is not null)
            host.Stop(worker);
        (worker, zxid, own) = (null, -1, null);
        early.Clear();
    }

    private void Compare(int server, long digest)
    {
        if (digest == own)
        {
            logged.Remove(server);
            return;
        }

        Mismatches++;
        host.Metrics.DigestMismatches.Add(1);
        if (!logged.Add(server))
            return;
        host.Log.Error(
            "Server {0}: digest mismatch at zxid {1}: its tree has the digest {2:x16}, that of server {3} has {4:x16}. The replicas "
            + "have diverged. If only one follower logs this, its tree is the wrong one; if all do, the leader's is. Stop that server, "
            + "move its data folder aside, and start it again: it then copies the tree from the others. Do not delete that folder: "
            + "it may hold the only copy of acknowledged writes.",
            host.Context.Self, Zxid.Text(zxid), own, server, digest);
    }
}
