namespace Akka.Zab.Client;

// Reads with a choice of consistency. Against Apache ZooKeeper, which cannot guarantee it,
// ReadConsistency.Linearizable fails with UnimplementedException.
public sealed partial class ZabClient
{
    /// <summary>Reads data and stat.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="consistency">The consistency guarantee.</param>
    /// <param name="watch">Whether to set a one-shot watch on the data.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="UnimplementedException">
    /// A linearizable read was requested from an Apache ZooKeeper server.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public Task<DataReply> GetDataAsync(
        string path, ReadConsistency consistency, bool watch = false, CancellationToken cancellation = default) =>
        AfterAsync(Confirmed(consistency, cancellation), GetDataAsync(path, watch, cancellation));

    /// <summary>The stat of a znode, or null if it does not exist.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="consistency">The consistency guarantee.</param>
    /// <param name="watch">
    /// Whether to set a one-shot watch: on the znode's data if it exists, otherwise on its creation.
    /// </param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="UnimplementedException">
    /// A linearizable read was requested from an Apache ZooKeeper server.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public Task<Stat?> ExistsAsync(
        string path, ReadConsistency consistency, bool watch = false, CancellationToken cancellation = default) =>
        AfterAsync(Confirmed(consistency, cancellation), ExistsAsync(path, watch, cancellation));

    /// <summary>The names of a znode's children, in ordinal order, and its stat.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="consistency">The consistency guarantee.</param>
    /// <param name="watch">Whether to set a one-shot watch on the list of children.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="UnimplementedException">
    /// A linearizable read was requested from an Apache ZooKeeper server.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public Task<ChildrenReply> GetChildrenAsync(
        string path, ReadConsistency consistency, bool watch = false, CancellationToken cancellation = default) =>
        AfterAsync(Confirmed(consistency, cancellation), GetChildrenAsync(path, watch, cancellation));

    /// <summary>Several reads of one state of the tree; see <see cref="MultiRead"/>.</summary>
    /// <param name="operations">Any of <see cref="GetData"/> and <see cref="GetChildren"/>, in order.</param>
    /// <param name="consistency">The consistency guarantee.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="UnimplementedException">
    /// A linearizable read was requested from an Apache ZooKeeper server.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public Task<IReadOnlyList<Reply>> MultiReadAsync(
        IReadOnlyList<ReadRequest> operations, ReadConsistency consistency, CancellationToken cancellation = default) =>
        AfterAsync(Confirmed(consistency, cancellation), MultiReadAsync(operations, cancellation));

    private Task Confirmed(ReadConsistency consistency, CancellationToken cancellation) =>
        consistency == ReadConsistency.Linearizable
            ? Ask<SyncReply>(new Sync("/") { Confirmed = true }, null, cancellation) : Task.CompletedTask;

    // Both are on their way at once, in this order. Should the connection break between them, the next server has at
    // least what the sync has shown, or refuses this client.
    private static async Task<T> AfterAsync<T>(Task confirmed, Task<T> read)
    {
        await Task.WhenAll(confirmed, read).ConfigureAwait(false);
        return await read.ConfigureAwait(false);
    }
}
