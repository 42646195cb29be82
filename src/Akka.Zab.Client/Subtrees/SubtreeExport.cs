using System.Collections.Concurrent;

namespace Akka.Zab.Client.Subtrees;

/// <summary>A copy of a subtree in memory, which can be saved as JSON and written back with <see cref="SubtreeImport"/>.</summary>
public sealed class SubtreeExport
{
    /// <summary>The number of znodes whose requests are in flight at a time.</summary>
    internal const int Window = 128;

    internal SubtreeExport(string root, List<ExportedZnode> znodes)
    {
        znodes.Sort(static (left, right) => SubtreePaths.Compare(left.Path, right.Path));
        Root = root;
        Znodes = znodes;
    }

    /// <summary>The path of the subtree's root.</summary>
    public string Root { get; }

    /// <summary>The znodes in depth-first order, beginning with the root.</summary>
    public IReadOnlyList<ExportedZnode> Znodes { get; }

    /// <summary>Reads a subtree from a running ensemble, without <c>/zookeeper</c>.</summary>
    /// <remarks>
    /// The result is not one consistent state: it has every write that was committed before the call, and any part of
    /// those made during it. Its types are <see cref="ZnodeType.Ephemeral"/> or <see cref="ZnodeType.Unknown"/>.
    /// </remarks>
    /// <param name="client">The client, which needs READ permission on every znode of the subtree.</param>
    /// <param name="path">The absolute path of the subtree's root.</param>
    /// <param name="allowMaskedAcls">
    /// True to accept <c>digest</c> ids of the form <c>user:x</c>, which servers return to a client without ADMIN
    /// permission. Such an export can be read, but not imported.
    /// </param>
    /// <param name="progress">Receives the number of znodes read so far, from any thread.</param>
    /// <param name="cancellationToken">Cancels the export.</param>
    /// <exception cref="NoNodeException">The root does not exist.</exception>
    /// <exception cref="NoAuthException">A znode cannot be read, or its ACL is masked.</exception>
    /// <exception cref="BadArgumentsException">The path is invalid, or within <c>/zookeeper</c>.</exception>
    /// <exception cref="ZabException">Another request failed.</exception>
    public static async Task<SubtreeExport> ReadAsync(
        ZabClient client, string path, bool allowMaskedAcls = false, IProgress<int>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(path);
        SubtreePaths.Check(path);
        if (SubtreePaths.IsReserved(path, client)) throw SubtreePaths.ReservedError(path);
        await client.SyncAsync(cancellationToken).ConfigureAwait(false);

        var znodes = new ConcurrentQueue<ExportedZnode>();
        var count = 0;
        var options = new ParallelOptions { MaxDegreeOfParallelism = Window, CancellationToken = cancellationToken };
        for (var level = new ConcurrentQueue<string>([path]); !level.IsEmpty;)
        {
            var next = new ConcurrentQueue<string>();
            await Parallel.ForEachAsync(level, options, async (current, stop) =>
            {
                try
                {
                    var (znode, children) = await ReadZnodeAsync(client, current, stop).ConfigureAwait(false);
                    if (!allowMaskedAcls && znode.Type != ZnodeType.Ephemeral && znode.Acl.Any(ImportAcls.IsMasked))
                    {
                        throw ZabException.For(ZabError.NoAuth, current)
                            .Because("The digests in the ACL are masked for clients without ADMIN permission, so the export could not be imported.");
                    }
                    znodes.Enqueue(znode);
                    foreach (var child in children) next.Enqueue(child);
                    progress?.Report(Interlocked.Increment(ref count));
                }
                catch (NoNodeException) when (current != path)
                {
                    // The znode was deleted after its parent was listed.
                }
            }).ConfigureAwait(false);
            level = next;
        }
        return new SubtreeExport(path, [.. znodes]);
    }

    /// <summary>Reads and validates a whole export file, in UTF-8, UTF-16 or UTF-32.</summary>
    /// <param name="file">The JSON. The stream stays open.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="InvalidDataException">The file is not a valid export; the message says where and why.</exception>
    /// <exception cref="IOException">The stream cannot be read.</exception>
    public static Task<SubtreeExport> LoadAsync(Stream file, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(file);
        return ExportReader.ReadAsync(file, cancellationToken);
    }

    /// <summary>Writes the export as indented JSON in UTF-8. Equal subtrees give equal bytes.</summary>
    /// <param name="file">The destination. The stream stays open.</param>
    /// <param name="cancellationToken">Cancels the write.</param>
    /// <exception cref="IOException">The stream cannot be written.</exception>
    public Task SaveAsync(Stream file, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(file);
        return ExportFormat.WriteAsync(this, file, cancellationToken);
    }

    private static async Task<(ExportedZnode Znode, List<string> Children)> ReadZnodeAsync(
        ZabClient client, string path, CancellationToken cancellationToken)
    {
        var data = await client.GetDataAsync(path, false, cancellationToken).ConfigureAwait(false);
        var acl = await client.GetAclAsync(path, cancellationToken).ConfigureAwait(false);
        List<string> children = [];
        if (data.Stat.ChildCount > 0)
        {
            await foreach (var name in client.ReadChildrenAsync(path, 10_000, cancellationToken).ConfigureAwait(false))
            {
                var child = SubtreePaths.Child(path, name);
                if (!SubtreePaths.IsReserved(child, client)) children.Add(child);
            }
        }
        var type = data.Stat.EphemeralOwner == 0 ? ZnodeType.Unknown : ZnodeType.Ephemeral;
        return (new ExportedZnode(path, data.Data, acl.Acl, type), children);
    }
}
