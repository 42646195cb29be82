using Akka.Persistence;
using Akka.Zab.Tree;

namespace Akka.Zab.History;

/// <summary>Finds a row of the snapshot store and shows its bytes and its manifest; false if it is not there.</summary>
internal delegate bool FindRow(string name, SnapshotSelectionCriteria criteria, Action<ReadOnlySpan<byte>, string> take);

/// <summary>
/// The tree of a server's newest snapshot, read on a thread of its own while the actor system starts, which takes one
/// processor only. It says nothing of what it cannot read: the snapshot store is asked then, and says why.
/// </summary>
internal sealed class EarlyTree
{
    private readonly TaskCompletionSource<SnapshotRef> newest = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // Forgotten as soon as it is taken: whoever knows this, such as the settings, must not keep what the server has changed.
    private volatile TaskCompletionSource<ZnodeTree?>? tree = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private EarlyTree()
    {
    }

    /// <summary>Which snapshot it is; number 0 if there is none, or it cannot be read.</summary>
    public Task<SnapshotRef> Newest => newest.Task;

    /// <summary>Its tree; null if that cannot be read, or nobody wants it any more.</summary>
    public Task<ZnodeTree?> Tree => tree?.Task ?? Task.FromResult<ZnodeTree?>(null);

    /// <summary>Begins to read.</summary>
    /// <param name="persistenceId">The name of the server's rows.</param>
    /// <param name="withRows">Opens the snapshot store, calls what it is given, and closes it.</param>
    public static EarlyTree Begin(string persistenceId, Action<Action<FindRow>> withRows)
    {
        var early = new EarlyTree();
        new Thread(() => early.Read(persistenceId, withRows)) { IsBackground = true, Name = "zab-early-tree" }.Start();
        return early;
    }

    /// <summary>Nobody wants it any more.</summary>
    public void Stop() => tree = null;

    private void Read(string persistenceId, Action<Action<FindRow>> withRows)
    {
        var told = tree;
        try
        {
            withRows(find =>
            {
                var snapshot = FindNewest(persistenceId, find);
                newest.SetResult(snapshot);
                if (snapshot.Number > 0)
                    told?.SetResult(Read(SnapshotNames.For(persistenceId, snapshot.Number), snapshot, find));
            });
        }
        catch (Exception)
        {
            // Whatever it is: whoever asks the snapshot store is told.
        }
        finally
        {
            newest.TrySetResult(default);
            told?.TrySetResult(null);
        }
    }

    private static SnapshotRef FindNewest(string persistenceId, FindRow find)
    {
        SnapshotTaken? taken = null;
        find(SnapshotNames.Newest(persistenceId), SnapshotNames.Row(1), (bytes, manifest) =>
            taken = HistorySerializer.Read(bytes.ToArray(), manifest) as SnapshotTaken);
        return taken?.Snapshot ?? default;
    }

    private ZnodeTree? Read(string name, SnapshotRef snapshot, FindRow find)
    {
        var reader = new SnapshotReader();
        int[]? rows = null;
        find(name, SnapshotNames.Row(snapshot.Chunks), (bytes, manifest) =>
            rows = SnapshotParts.RowsOf(HistorySerializer.ReadPart(bytes, manifest), snapshot.Chunks));
        foreach (var row in rows ?? [])
        {
            if (tree is null || !find(name, SnapshotNames.Row(row), Add))
                return null;
        }

        var read = reader.Finish();
        return read.LastZxid == snapshot.Zxid ? read : null;

        void Add(ReadOnlySpan<byte> bytes, string manifest) => reader.Add(HistorySerializer.ReadPart(bytes, manifest));
    }
}
