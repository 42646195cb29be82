using Akka.Actor;
using Akka.Persistence;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>
/// Makes the tree of a server that starts, while its journal is read. From which snapshot, the journal says when all of it
/// is read (<see cref="Want"/>). Until then it is the one that the snapshot store says is the newest; that is mostly right,
/// and where it is not, nothing is lost but the work.
/// </summary>
/// <param name="store">The snapshot store.</param>
/// <param name="persistenceId">The name of the server's rows.</param>
/// <param name="early">What is read of it already; null if nothing is.</param>
internal sealed class TreeLoader(IActorRef store, string persistenceId, EarlyTree? early) : UntypedActor
{
    // What the journal says is committed and the tree does not have yet.
    private readonly Queue<BatchAppended> committed = [];

    private SnapshotRef? reading;
    private SnapshotRef? wanted;
    private IActorRef? reader;
    private TreeEdit? tree;
    private SnapshotLoader.Failed? failure;

    public static Props Props(IActorRef store, string persistenceId, EarlyTree? early = null) =>
        Actor.Props.Create(() => new TreeLoader(store, persistenceId, early));

    protected override void PreStart()
    {
        if (early is null)
            store.Tell(new LoadSnapshot(SnapshotNames.Newest(persistenceId), SnapshotNames.Row(1), 1), Self);
        else
            early.Newest.PipeTo(Self, success: static newest => new Newest(newest));
    }

    protected override void PostStop() => early?.Stop();

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Escalate);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case LoadSnapshotResult newest when wanted is null:
                Read((newest.Snapshot?.Snapshot as SnapshotTaken)?.Snapshot ?? default);
                break;
            case Newest newest when wanted is null || wanted == newest.Snapshot:
                ReadEarly(newest.Snapshot);
                break;
            case Newest:
                Read(wanted.Value);
                break;
            case EarlyTreeRead read when read.Snapshot == reading && reader is null:
                tree = read.Tree?.Edit();
                if (tree is null)
                    Read(read.Snapshot);
                break;
            case SnapshotLoader.Loaded loaded when loaded.Snapshot == reading:
                tree = loaded.Tree.Edit();
                break;
            case SnapshotLoader.Failed failed when failed.Snapshot == reading:
                failure = failed;
                break;
            case Apply apply:
                foreach (var batch in apply.Batches)
                    committed.Enqueue(batch);
                break;
            case Want want when early?.Committed is { } inMemory:
                committed.Clear();
                (wanted, reading, tree) = (want.Snapshot, want.Snapshot, inMemory.Edit());
                break;
            case Want want:
                wanted = want.Snapshot;
                if (reading == wanted || (early is not null && reading is null))
                    break;
                // If another was being read, some of what comes after this one may be in that; the parent has it still.
                if (reading is not null)
                    committed.Clear();
                Read(want.Snapshot);
                break;
        }

        GoOn();
        Tell();
    }

    private void ReadEarly(SnapshotRef snapshot)
    {
        if (snapshot.Number == 0)
        {
            Read(snapshot);
            return;
        }

        reading = snapshot;
        early!.Tree.PipeTo(Self, success: tree => new EarlyTreeRead(snapshot, tree));
    }

    private void Read(SnapshotRef snapshot)
    {
        early?.Stop();
        if (reader is not null)
            Context.Stop(reader);
        (tree, failure, reading) = (null, null, snapshot);
        if (snapshot.Number == 0)
            tree = ZnodeTree.Empty.Edit();
        else
            reader = Context.ActorOf(SnapshotLoader.Props(store, persistenceId, snapshot));
    }

    private void GoOn()
    {
        // What the snapshot has, too, need not wait for it.
        while (committed.TryPeek(out var batch) && (tree is not null || batch.LastZxid <= reading?.Zxid))
        {
            committed.Dequeue();
            if (batch.LastZxid > reading?.Zxid)
                Add(batch);
        }
    }

    private void Add(BatchAppended batch)
    {
        foreach (ref readonly var txn in TxnCodec.Decode(batch.FirstZxid, batch.LastZxid, batch.Bytes.Span).AsSpan())
            tree!.ApplyUnanswered(txn);
    }

    private void Tell()
    {
        if (wanted is not { } snapshot || reading != wanted)
            return;
        object? outcome = tree is null ? failure : new SnapshotLoader.Loaded(snapshot, tree.Commit());
        if (outcome is null)
            return;
        Context.Parent.Tell(outcome);
        Context.Stop(Self);
    }

    /// <summary>To itself: which snapshot is read already; number 0 if there is none.</summary>
    private sealed record Newest(SnapshotRef Snapshot);

    /// <summary>To itself: its tree, or null.</summary>
    private sealed record EarlyTreeRead(SnapshotRef Snapshot, ZnodeTree? Tree);

    /// <summary>
    /// From the parent while it reads the journal: what comes next there, is committed, and so will stay.
    /// </summary>
    internal sealed record Apply(BatchAppended[] Batches);

    /// <summary>
    /// From the parent: the snapshot that the journal goes on from; number 0 if there is none. Answered as by
    /// <see cref="SnapshotLoader"/>, with a tree that may have what was to be applied, too.
    /// </summary>
    internal sealed record Want(SnapshotRef Snapshot);
}
