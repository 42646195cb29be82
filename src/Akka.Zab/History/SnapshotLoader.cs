using Akka.Actor;
using Akka.Persistence;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>
/// Reads one snapshot, a row at a time, and tells its parent the tree. The last row says which there are. While one is taken
/// in, the next is read.
/// </summary>
internal sealed class SnapshotLoader : UntypedActor
{
    private readonly IActorRef store;
    private readonly string name;
    private readonly SnapshotRef snapshot;
    private readonly SnapshotReader reader = new();
    private int[]? rows;
    private int added;

    public SnapshotLoader(IActorRef store, string persistenceId, SnapshotRef snapshot)
    {
        this.store = store;
        this.snapshot = snapshot;
        name = SnapshotNames.For(persistenceId, snapshot.Number);
    }

    public static Props Props(IActorRef store, string persistenceId, SnapshotRef snapshot) =>
        Actor.Props.Create(() => new SnapshotLoader(store, persistenceId, snapshot));

    protected override void PreStart() => Ask(snapshot.Chunks);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case LoadSnapshotResult { Snapshot.Snapshot: SnapshotPart part }:
                Add(part);
                break;
            case LoadSnapshotResult:
                Fail("the row is missing");
                break;
            case LoadSnapshotFailed failed:
                Fail(failed.Cause.Message);
                break;
        }
    }

    private void Ask(int row) => store.Tell(new LoadSnapshot(name, SnapshotNames.Row(row), row), Self);

    private void Add(SnapshotPart part)
    {
        try
        {
            if (rows is null)
            {
                rows = SnapshotParts.RowsOf(part.Bytes.Span, snapshot.Chunks);
                if (rows.Length > 1)
                {
                    Ask(rows[0]);
                    return;
                }
            }

            var isLast = added + 1 == rows.Length;
            if (!isLast)
                Ask(rows[added + 1]);
            reader.Add(part.Bytes.Span);
            added++;
            if (!isLast)
                return;

            var tree = reader.Finish();
            if (tree.LastZxid != snapshot.Zxid)
                throw new InvalidDataException($"it holds the tree of 0x{tree.LastZxid:x}, not of 0x{snapshot.Zxid:x}");
            Context.Parent.Tell(new Loaded(snapshot, tree));
            Context.Stop(Self);
        }
        catch (OutOfMemoryException)
        {
            Context.Parent.Tell(new Failed(
                snapshot, "The tree does not fit into this server's memory. Its data is intact: start it with more memory."));
            Context.Stop(Self);
        }
        catch (Exception damaged)
        {
            Fail(damaged.Message);
        }
    }

    private void Fail(string reason)
    {
        // What is wrong with the whole is said of the last row.
        var row = rows is null || added == rows.Length ? snapshot.Chunks : rows[added];
        Context.Parent.Tell(new Failed(snapshot, $"Row {row} of snapshot '{name}' cannot be read: {reason}"));
        Context.Stop(Self);
    }

    /// <summary>To the parent: the tree.</summary>
    internal sealed record Loaded(SnapshotRef Snapshot, ZnodeTree Tree);

    /// <summary>To the parent: it cannot be read.</summary>
    internal sealed record Failed(SnapshotRef Snapshot, string Reason);
}
