using System.Runtime.CompilerServices;
using Akka.Zab.Client.Restoring;

namespace Akka.Zab.Client.Subtrees;

/// <summary>A copy of a subtree, which can be saved as JSON and written back with <see cref="SubtreeImport"/>.</summary>
/// <remarks>Beyond 1 MiB, the copy is kept in a private temporary file until it is disposed.</remarks>
public sealed class SubtreeExport : IDisposable
{
    /// <summary>The number of znodes whose requests are in flight at a time.</summary>
    internal const int Window = 128;

    /// <summary>Takes znodes in any order, and keeps them in memory.</summary>
    internal SubtreeExport(string root, List<ExportedZnode> znodes)
    {
        znodes.Sort(static (left, right) => ZnodePath.Compare(left.Path, right.Path));
        (Root, Znodes) = (root, znodes);
    }

    /// <summary>Takes ownership of znodes in depth-first order.</summary>
    private SubtreeExport(ZnodeSpool znodes, string root) => (Root, Znodes) = (root, znodes);

    /// <summary>The path of the subtree's root.</summary>
    public string Root { get; }

    /// <summary>The znodes in depth-first order, beginning with the root.</summary>
    public IReadOnlyCollection<ExportedZnode> Znodes { get; }

    /// <summary>True if <see cref="ReadAsync"/> had to read znode by znode, so that the export is neither consistent nor typed.</summary>
    internal bool IsWalked { get; private set; }

    /// <summary>Reads a subtree from a running ensemble, without <c>/zookeeper</c>.</summary>
    /// <remarks>
    /// The result is one consistent state, with every write that was committed before the call. From a server without a
    /// history, such as Apache ZooKeeper, it may also have any part of the writes made during the call, and its types are
    /// <see cref="ZnodeType.Ephemeral"/> or <see cref="ZnodeType.Unknown"/>.
    /// </remarks>
    /// <param name="client">The client, which needs READ permission on every znode of the subtree.</param>
    /// <param name="path">The absolute path of the subtree's root.</param>
    /// <param name="allowMaskedAcls">
    /// True to accept <c>digest</c> ids of the form <c>user:x</c>, which servers return to a client without ADMIN
    /// permission. Such an export can be read, but not imported.
    /// </param>
    /// <param name="progress">Receives the number of znodes read so far.</param>
    /// <param name="cancellationToken">Cancels the export.</param>
    /// <exception cref="NoNodeException">The root does not exist.</exception>
    /// <exception cref="NoAuthException">A znode cannot be read, or its ACL is masked.</exception>
    /// <exception cref="BadArgumentsException">The path is invalid, or within <c>/zookeeper</c>.</exception>
    /// <exception cref="IOException">The temporary file cannot be written.</exception>
    /// <exception cref="ZabException">Another request failed.</exception>
    public static async Task<SubtreeExport> ReadAsync(
        ZabClient client, string path, bool allowMaskedAcls = false, IProgress<int>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(path);
        ZnodePath.Check(path);
        if (ZnodePath.IsReserved(path, client)) throw ZnodePath.ReservedError(path);
        await client.SyncAsync(cancellationToken).ConfigureAwait(false);

        try
        {
            var current = ReadCurrentStateAsync(client, path, cancellationToken);
            return await CollectAsync(current, static znode => znode).ConfigureAwait(false);
        }
        catch (HistoryUnavailableException)
        {
            var found = SubtreeWalker.WalkAsync(client, path, WalkDetail.Data, skipsReserved: true, cancellationToken);
            var walked = await CollectAsync(found, Convert).ConfigureAwait(false);
            walked.IsWalked = true;
            return walked;
        }

        Task<SubtreeExport> CollectAsync<T>(
            IAsyncEnumerable<T> source, Func<T, ExportedZnode> convert) => FillAsync(async znodes =>
        {
            await foreach (var item in source.ConfigureAwait(false))
            {
                var znode = convert(item);
                if (!allowMaskedAcls && znode.Type != ZnodeType.Ephemeral && znode.Acl.Any(ImportAcls.IsMasked))
                {
                    throw ZabException.For(ZabError.NoAuth, znode.Path)
                        .Because(
                            "The digests in the ACL are masked for clients without ADMIN permission, so the export "
                            + "could not be imported.");
                }
                znodes.Add(znode);
                progress?.Report(znodes.Count);
            }
            return path;
        });
    }

    /// <summary>Reads and validates a whole export file, in UTF-8, UTF-16 or UTF-32.</summary>
    /// <remarks>A file whose entries are not in the order of <see cref="SaveAsync"/> is sorted in memory.</remarks>
    /// <param name="file">The JSON. The stream stays open.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="InvalidDataException">The file is not a valid export; the message says where and why.</exception>
    /// <exception cref="IOException">The stream cannot be read, or the temporary file cannot be written.</exception>
    public static Task<SubtreeExport> LoadAsync(Stream file, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(file);
        return ExportReader.ReadAsync(file, needsAcls: true, cancellationToken);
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

    /// <summary>Deletes the temporary file. An import that was planned from this export cannot be used afterwards.</summary>
    public void Dispose() => (Znodes as IDisposable)?.Dispose();

    /// <summary>Creates an export from a function that adds the znodes and returns the root.</summary>
    internal static async Task<SubtreeExport> FillAsync(Func<ZnodeSpool, Task<string>> fill)
    {
        var znodes = new ZnodeSpool();
        try
        {
            var root = await fill(znodes).ConfigureAwait(false);
            if (IsSorted(znodes)) return new SubtreeExport(znodes, root);
            using (znodes) return new SubtreeExport(root, [.. znodes]);
        }
        catch
        {
            znodes.Dispose();
            throw;
        }
    }

    /// <summary>Reads the present through the history, because only that shows one state, and the types of its znodes.</summary>
    private static async IAsyncEnumerable<ExportedZnode> ReadCurrentStateAsync(
        ZabClient client, string path, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var query = new HistoryQuery(HistoryQueryKind.Tree, path, [null]);
        var znodes = HistoryStream.ReadAsync(client, query, cancellationToken).Only<PastZnode>();
        await foreach (var znode in znodes.ConfigureAwait(false))
        {
            if (ZnodePath.IsReserved(znode.Path, client)) continue;
            yield return Convert(znode);
        }
    }

    internal static ExportedZnode Convert(PastZnode znode)
    {
        if (znode.IsHidden) throw ZabException.For(ZabError.NoAuth, znode.Path);
        var type = znode.Mode switch
        {
            CreateMode.Ephemeral => ZnodeType.Ephemeral,
            // An import creates a znode with its data, which would not keep a container.
            CreateMode.Container when !WrittenContainer.Stays(znode.Stat.Version, znode.Data) => ZnodeType.Container,
            CreateMode.PersistentWithTtl => ZnodeType.TimeToLive,
            _ => ZnodeType.Persistent,
        };
        var timeToLiveMs = (long)(znode.TimeToLive?.TotalMilliseconds ?? 0);
        return new ExportedZnode(znode.Path, znode.Data, znode.Acl, type, timeToLiveMs)
        {
            Sequence = SequenceOf(znode.Stat),
        };
    }

    private static ExportedZnode Convert(WalkedZnode znode)
    {
        if (znode.IsDenied) throw ZabException.For(ZabError.NoAuth, znode.Path);
        var type = znode.Stat.EphemeralOwner == 0 ? ZnodeType.Unknown : ZnodeType.Ephemeral;
        return new ExportedZnode(znode.Path, znode.Data, znode.Acl!.Acl, type) { Sequence = SequenceOf(znode.Stat) };
    }

    private static int SequenceOf(Stat stat) =>
        Counters.SequenceOf(stat) is var next && next > stat.ChildCount ? next : 0;

    private static bool IsSorted(ZnodeSpool znodes)
    {
        var previous = "";
        foreach (var znode in znodes)
        {
            if (ZnodePath.Compare(previous, znode.Path) > 0) return false;
            previous = znode.Path;
        }
        return true;
    }
}
