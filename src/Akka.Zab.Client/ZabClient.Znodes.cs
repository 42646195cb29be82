namespace Akka.Zab.Client;

// Creating, reading, updating, listing and deleting znodes.
public sealed partial class ZabClient
{
    /// <summary>Creates a znode.</summary>
    /// <param name="path">Its absolute path; for a sequential mode without the counter.</param>
    /// <param name="data">Its data; null and empty differ.</param>
    /// <param name="mode">Its kind.</param>
    /// <param name="acl">The access control list; null for <see cref="ZabClientOptions.DefaultAcl"/>.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>The path, with the counter if sequential, and the stat.</returns>
    /// <exception cref="NodeExistsException">The znode already exists.</exception>
    /// <exception cref="NoNodeException">Its parent does not exist.</exception>
    /// <exception cref="NoChildrenForEphemeralsException">Its parent is ephemeral.</exception>
    /// <exception cref="InvalidAclException">The ACL is empty or invalid.</exception>
    /// <exception cref="QuotaExceededException">A hard quota would be exceeded.</exception>
    /// <exception cref="ConnectionLossException">
    /// The znode may have been created; use <see cref="CreateOptions.Protected"/> to resolve that automatically.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<CreatedReply> CreateAsync(
        string path, byte[]? data, CreateMode mode = CreateMode.Persistent, IReadOnlyList<Acl>? acl = null,
        CancellationToken cancellation = default) =>
        await Ask<CreatedReply>(new Create(path, data, acl ?? DefaultAcl, mode), path, cancellation)
            .ConfigureAwait(false);

    /// <summary>
    /// Creates a TTL znode, which is deleted once it has been childless and unmodified for its time to live.
    /// </summary>
    /// <param name="path">Its absolute path; if sequential, without the counter.</param>
    /// <param name="data">Its data; null and empty differ.</param>
    /// <param name="timeToLive">1 ms to about 34 years. Servers check once per <c>container.check-interval</c>.</param>
    /// <param name="sequential">Whether the parent's counter is appended to its name.</param>
    /// <param name="acl">The access control list; null for <see cref="ZabClientOptions.DefaultAcl"/>.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>The path, with the counter if sequential, and the stat.</returns>
    /// <exception cref="UnimplementedException"><c>extended-types</c> is off on the servers.</exception>
    /// <exception cref="BadArgumentsException">The time to live is out of range.</exception>
    /// <exception cref="ConnectionLossException">The znode may have been created.</exception>
    /// <exception cref="ZabException">Any other error of a create.</exception>
    public async Task<CreatedReply> CreateWithTimeToLiveAsync(
        string path, byte[]? data, TimeSpan timeToLive, bool sequential = false, IReadOnlyList<Acl>? acl = null,
        CancellationToken cancellation = default)
    {
        var mode = sequential ? CreateMode.PersistentSequentialWithTtl : CreateMode.PersistentWithTtl;
        var ms = (long)timeToLive.TotalMilliseconds;
        var create = new Create(path, data, acl ?? DefaultAcl, mode) { TimeToLiveMs = ms };
        return await Ask<CreatedReply>(create, path, cancellation).ConfigureAwait(false);
    }

    /// <summary>Reads data and stat.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="watch">Whether to set a one-shot watch on the data.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<DataReply> GetDataAsync(
        string path, bool watch = false, CancellationToken cancellation = default) =>
        await Ask<DataReply>(new GetData(path, watch), path, cancellation).ConfigureAwait(false);

    /// <summary>Sets a znode's data.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="data">The new data; null and empty differ.</param>
    /// <param name="version">The expected version, or -1 for any.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <returns>The new stat.</returns>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="BadVersionException">The znode has a different version.</exception>
    /// <exception cref="QuotaExceededException">A hard quota would be exceeded.</exception>
    /// <exception cref="ConnectionLossException">
    /// The data may have been set. If you passed an expected version and a read still shows it, the data was not set.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<Stat> SetDataAsync(
        string path, byte[]? data, int version = -1, CancellationToken cancellation = default) =>
        (await Ask<StatReply>(new SetData(path, data, version), path, cancellation).ConfigureAwait(false)).Stat;

    /// <summary>Deletes a znode that has no children.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="version">The expected version of its data, or -1 for any.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="BadVersionException">The znode has a different version.</exception>
    /// <exception cref="NotEmptyException">The znode has children.</exception>
    /// <exception cref="ConnectionLossException">The znode may have been deleted.</exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public Task DeleteAsync(string path, int version = -1, CancellationToken cancellation = default) =>
        Ask<DoneReply>(new Delete(path, version), path, cancellation);

    /// <summary>The stat of a znode, or null if it does not exist.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="watch">
    /// Whether to set a one-shot watch: on the znode's data if it exists, otherwise on its creation.
    /// </param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<Stat?> ExistsAsync(string path, bool watch = false, CancellationToken cancellation = default)
    {
        var reply = await CallAsync(new Exists(path, watch), cancellation).ConfigureAwait(false);
        return reply is ErrorReply { Error: ZabError.NoNode } ? null : Expect<StatReply>(reply, path).Stat;
    }

    /// <summary>The names of a znode's children, in ordinal order, and its stat.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="watch">Whether to set a one-shot watch on the list of children.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<ChildrenReply> GetChildrenAsync(
        string path, bool watch = false, CancellationToken cancellation = default) =>
        await Ask<ChildrenReply>(new GetChildren(path, watch), path, cancellation).ConfigureAwait(false);

    /// <summary>Reads one page of a znode's children, ordered by name.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="after">The name after which the page starts, which need not exist; null for the first page.</param>
    /// <param name="limit">The maximum number of names: 1 to 100,000.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="UnimplementedException">
    /// The server is an Apache ZooKeeper; <see cref="ReadChildrenAsync"/> works with both.
    /// </exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<ChildrenPageReply> GetChildrenPageAsync(
        string path, string? after = null, int limit = 1000, CancellationToken cancellation = default) =>
        await Ask<ChildrenPageReply>(new GetChildrenPage(path, after, limit), path, cancellation).ConfigureAwait(false);

    /// <summary>The ephemeral znodes of this session, in ordinal order of their paths.</summary>
    /// <param name="prefix">The path prefix; <c>/</c> for all.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<IReadOnlyList<string>> GetEphemeralsAsync(
        string prefix = "/", CancellationToken cancellation = default) =>
        (await Ask<PathsReply>(new GetEphemerals(prefix), null, cancellation).ConfigureAwait(false)).Paths;

    /// <summary>Counts all descendants of a znode.</summary>
    /// <param name="path">The znode's absolute path.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode does not exist.</exception>
    /// <exception cref="ZabException">Any of the common errors listed on <see cref="ZabClient"/>.</exception>
    public async Task<int> GetAllChildrenNumberAsync(string path, CancellationToken cancellation = default) =>
        (await Ask<CountReply>(new GetAllChildrenNumber(path), path, cancellation).ConfigureAwait(false)).Count;
}
