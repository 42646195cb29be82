using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>Limits the reads that a replica executes between two of its other messages.</summary>
/// <param name="TellLater">Sends the replica its next turn.</param>
/// <param name="Budget">The cost up to which a connection's reads run at once, in lookups of a znode.</param>
internal sealed record ReadPacing(Action<IActorRef, object> TellLater, int Budget = 256)
{
    public static ReadPacing OnSlowLane() => new(new SlowLane("zab-reads", 1).Tell);
}

/// <summary>Lane to replica: continue the deferred reads of the next connection.</summary>
internal sealed record ReadTurn : INoSerializationVerificationNeeded, Event.IDeadLetterSuppression;

/// <summary>
/// The connections whose reads have exceeded their budget, in round-robin order. Only one turn is in the replica's
/// mailbox at a time, so a commit or a short read waits for at most one.
/// </summary>
internal sealed class DeferredReads(ReadPacing pacing, IActorRef replica)
{
    // An estimate for a read whose cost is known only afterwards.
    private const int Unknown = 1 << 20;

    private readonly Queue<int> _connections = new();
    private bool _isTurnRequested;

    public int Budget => pacing.Budget;

    /// <summary>Estimates a read in lookups of a znode. A list of children is only a reference to the tree.</summary>
    public static int CostOf(ReadRequest read, ZnodeTree tree) => read switch
    {
        GetData or Exists or GetChildren => 1,
        MultiRead multi => multi.Operations.Count,
        PinnedRead pinned => pinned.Reads.Operations.Count,
        SetWatches all =>
            all.Data.Count + all.Exist.Count + all.Children.Count + all.Persistent.Count + all.Recursive.Count,
        ResumeWatch resume => (int)Math.Clamp(tree.LastZxid - resume.SinceZxid, 1, Unknown),
        GetChildrenPage page => Math.Max(1, Math.Min(page.Limit, ChildrenOf(page.Path, tree))),
        GetAllChildrenNumber when ChildrenOf(read.Path, tree) > 0 => Unknown,
        _ => 1,
    };

    public void Add(Attachment attachment)
    {
        if (attachment.IsDeferred) return;
        attachment.IsDeferred = true;
        _connections.Enqueue(attachment.Connection);
    }

    /// <summary>Returns the connection whose turn has come; null if it has closed, or has to wait again.</summary>
    public Attachment? TakeTurn(Attachments attachments)
    {
        _isTurnRequested = false;
        // A turn can arrive while a socket's thread runs the replica, and further ones would then keep that thread.
        if (InlineDispatch.IsOnBorrowedThread) return null;
        if (!_connections.TryDequeue(out var connection) || !attachments.TryGet(connection, out var next)) return null;
        next.IsDeferred = false;
        return next;
    }

    public void RequestTurn()
    {
        if (_isTurnRequested || _connections.Count == 0) return;
        _isTurnRequested = true;
        pacing.TellLater(replica, new ReadTurn());
    }

    private static int ChildrenOf(string path, ZnodeTree tree) =>
        tree.TryGet(path, out var found) ? found.ChildCount : 0;
}
