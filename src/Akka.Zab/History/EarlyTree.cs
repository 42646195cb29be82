using Akka.Persistence;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>Passes the bytes and the manifest of a snapshot row to a callback; returns false if the row is missing.</summary>
internal delegate bool FindRow(string name, SnapshotSelectionCriteria criteria, Action<ReadOnlySpan<byte>, string> take);

/// <summary>
/// Reads the newest snapshot on its own thread while the actor system starts, which uses only one core. Errors are ignored: the
/// loader then falls back to the snapshot store, which reports them.
/// </summary>
internal sealed class EarlyTree
{
    private readonly TaskCompletionSource<SnapshotRef> newest = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Cleared once the tree is taken. The settings keep a reference to this object, and must not keep an outdated tree alive.
    private volatile TaskCompletionSource<ZnodeTree?>? tree = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Thread? thread;

    private EarlyTree()
    {
    }

    /// <summary>The snapshot that is being read; its number is 0 if there is none, or if it is unreadable.</summary>
    public Task<SnapshotRef> Newest => newest.Task;

    /// <summary>The snapshot's tree; null if it is unreadable, or after <see cref="Stop"/>.</summary>
    public Task<ZnodeTree?> Tree => tree?.Task ?? Task.FromResult<ZnodeTree?>(null);

    /// <summary>A tree that this process has just journalled, so that no snapshot is read; null after <see cref="Stop"/>.</summary>
    public ZnodeTree? Committed { get; private set; }

    /// <summary>Wraps the tree that has exactly the journal's committed transactions.</summary>
    public static EarlyTree Of(ZnodeTree committed) => new() { Committed = committed };

    /// <summary>Starts reading in the background.</summary>
    /// <param name="persistenceId">The persistence id of the server.</param>
    /// <param name="withRows">Opens the snapshot store, invokes the callback, and closes the store.</param>
    public static EarlyTree Begin(string persistenceId, Action<Action<FindRow>> withRows)
    {
        var early = new EarlyTree();
        early.thread = new(() => early.Read(persistenceId, withRows)) { IsBackground = true, Name = "zab-early-tree" };
        early.thread.Start();
        return early;
    }

    /// <summary>Stops reading, and releases the tree.</summary>
    public void Stop() => (tree, Committed) = (null, null);

    /// <summary>Stops reading, and blocks until the store is closed.</summary>
    public void Close()
    {
        Stop();
        thread?.Join();
    }

    private void Read(string persistenceId, Action<Action<FindRow>> withRows)
    {
        var result = tree;
        ZnodeTree? read = null;
        try
        {
            withRows(find =>
            {
                var snapshot = FindNewest(persistenceId, find);
                if (snapshot.Number == 0)
                    return;
                newest.SetResult(snapshot);
                read = Read(SnapshotNames.For(persistenceId, snapshot.Number), snapshot, find, () => tree is not null);
            });
        }
        catch (Exception)
        {
            // The fallback to the snapshot store reports the error.
        }
        finally
        {
            // The result comes after the store is closed, because Windows cannot move or delete an open database.
            newest.TrySetResult(default);
            result?.SetResult(read);
        }
    }

    /// <summary>The newest snapshot of a store; its number is 0 if there is none.</summary>
    public static SnapshotRef FindNewest(string persistenceId, FindRow find)
    {
        SnapshotTaken? taken = null;
        find(SnapshotNames.Newest(persistenceId), SnapshotNames.Row(1), (bytes, manifest) =>
            taken = HistorySerializer.Read(bytes.ToArray(), manifest) as SnapshotTaken);
        return taken?.Snapshot ?? default;
    }

    /// <summary>Reads a snapshot; null if a row is missing, or if <paramref name="isWanted"/> returns false before a row.</summary>
    public static ZnodeTree? Read(string name, SnapshotRef snapshot, FindRow find, Func<bool> isWanted)
    {
        var reader = new SnapshotReader();
        int[]? rows = null;
        find(name, SnapshotNames.Row(snapshot.Chunks), (bytes, manifest) =>
            rows = SnapshotParts.RowsOf(HistorySerializer.ReadPart(bytes, manifest), snapshot.Chunks));
        foreach (var row in rows ?? [])
        {
            if (!isWanted() || !find(name, SnapshotNames.Row(row), Add))
                return null;
        }

        var read = reader.Finish();
        return read.LastZxid == snapshot.Zxid ? read : null;

        void Add(ReadOnlySpan<byte> bytes, string manifest) => reader.Add(HistorySerializer.ReadPart(bytes, manifest));
    }
}
