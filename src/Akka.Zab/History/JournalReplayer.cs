using Akka.Actor;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>
/// Applies a journal that is too long to hold in memory. It reads the journal a second time, one part after the other, and
/// keeps only the batches that are not known to be committed. The journal can be of any length, because writes can outpace
/// snapshots.
/// </summary>
/// <param name="tree">An edit of the tree that the journal continues. An edit does not retain the data that it replaces.</param>
/// <param name="committed">The last transaction that is known to be committed.</param>
internal sealed class JournalReplayer(TreeEdit tree, long committed) : UntypedActor
{
    private const int PartBytes = 1 << 20;

    private readonly List<TxnBatch> uncommitted = [];

    public static Props Props(TreeEdit tree, long committed) => Actor.Props.Create(() => new JournalReplayer(tree, committed));

    protected override void PreStart() => ReadAfter(tree.LastZxid);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case JournalPart { Failure: { } failure }:
                End(new Failed(failure));
                break;
            case JournalPart { Batches: [] }:
                End(new Replayed(tree.Commit(), [.. uncommitted]));
                break;
            case JournalPart part:
                ReadAfter(part.Batches[^1].LastZxid);
                foreach (var batch in part.Batches)
                    Take(batch);
                break;
        }
    }

    private void ReadAfter(long zxid) => Context.Parent.Tell(new ReadJournal(0, zxid, PartBytes));

    private void Take(TxnBatch batch)
    {
        if (batch.LastZxid > committed)
        {
            uncommitted.Add(batch);
            return;
        }

        tree.Replay(batch);
    }

    private void End(object outcome)
    {
        Context.Parent.Tell(outcome);
        Context.Stop(Self);
    }

    /// <summary>To the parent: the tree with all committed transactions, and the batches after it.</summary>
    internal sealed record Replayed(ZnodeTree Tree, TxnBatch[] Batches);

    /// <summary>To the parent: the journal cannot be read.</summary>
    internal sealed record Failed(string Reason);
}
