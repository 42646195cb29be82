namespace Akka.Zab.Client.Subtrees;

/// <summary>The plan for writing a <see cref="SubtreeExport"/> into an ensemble. An import never deletes a znode.</summary>
public sealed class SubtreeImport
{
    private const int MaxBytesInFlight = 4 * 1024 * 1024;

    private readonly ZabClient _client;

    private SubtreeImport(ZabClient client, IReadOnlyList<ImportStep> steps)
    {
        _client = client;
        Steps = steps;
    }

    /// <summary>One step for each missing ancestor of the destination and for each exported znode, parents first.</summary>
    public IReadOnlyList<ImportStep> Steps { get; }

    /// <summary>Compares an export with the ensemble, and changes nothing.</summary>
    /// <param name="client">The client, which <see cref="ApplyAsync"/> uses too.</param>
    /// <param name="export">The subtree to import.</param>
    /// <param name="to">The new path of the subtree's root; null for its original path. Missing ancestors get the open ACL.</param>
    /// <param name="overwrite">True to overwrite znodes whose data or ACL differs; false to make them conflicts.</param>
    /// <param name="progress">Receives the number of znodes compared so far, from any thread.</param>
    /// <param name="cancellationToken">Cancels the comparison.</param>
    /// <exception cref="BadArgumentsException">The destination is invalid, or a znode would be within <c>/zookeeper</c>.</exception>
    /// <exception cref="InvalidAclException">An ACL of the export is invalid or masked.</exception>
    /// <exception cref="ZabException">Another request failed.</exception>
    public static async Task<SubtreeImport> PlanAsync(
        ZabClient client, SubtreeExport export, string? to = null, bool overwrite = false, IProgress<int>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(export);
        var root = to ?? export.Root;
        SubtreePaths.Check(root);
        var paths = export.Znodes.Select(znode => SubtreePaths.Move(znode.Path, export.Root, root)).ToArray();
        if (paths.FirstOrDefault(path => SubtreePaths.IsReserved(path, client)) is { } reserved) throw SubtreePaths.ReservedError(reserved);
        foreach (var znode in export.Znodes.Where(static znode => znode.Type != ZnodeType.Ephemeral))
        {
            if (znode.Acl.Select(ImportAcls.FaultOf).FirstOrDefault(static fault => fault is not null) is { } cause)
                throw ZabException.For(ZabError.InvalidAcl, znode.Path).Because(cause);
        }

        await client.SyncAsync(cancellationToken).ConfigureAwait(false);
        var steps = new ImportStep[paths.Length];
        var count = 0;
        var options = new ParallelOptions { MaxDegreeOfParallelism = SubtreeExport.Window, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, paths.Length, options, async (i, stop) =>
        {
            steps[i] = await CompareAsync(client, paths[i], export.Znodes[i], overwrite, stop).ConfigureAwait(false);
            progress?.Report(Interlocked.Increment(ref count));
        }).ConfigureAwait(false);

        var ancestors = new Stack<ImportStep>();
        for (var path = SubtreePaths.Parent(root); steps[0].Action == ImportAction.Create && path != "/"; path = SubtreePaths.Parent(path))
        {
            var reply = await client.CallAsync(new Exists(path), cancellationToken).ConfigureAwait(false);
            if (reply is not ErrorReply { Error: ZabError.NoNode }) break;
            ancestors.Push(new(path, new ExportedZnode(path, [], Acl.Open, ZnodeType.Persistent), ImportAction.Create, "missing parent"));
        }
        return new SubtreeImport(client, [.. ancestors, .. steps]);
    }

    /// <summary>Makes the planned changes. They are not atomic: after a failure, plan and apply again to complete them.</summary>
    /// <remarks>
    /// A new parent whose ACL could keep the client from creating its children first gets additional entries for the client's
    /// login, or else its IP address. The final ACLs are set last.
    /// </remarks>
    /// <param name="progress">Receives the number of writes completed so far.</param>
    /// <param name="cancellationToken">Cancels the import, which may leave it partly done.</param>
    /// <exception cref="InvalidOperationException">A step is a <see cref="ImportAction.Conflict"/>; nothing was changed.</exception>
    /// <exception cref="BadVersionException">A znode was changed after it was compared, and was not overwritten.</exception>
    /// <exception cref="NodeExistsException">A znode was created after it was found missing, and was not overwritten.</exception>
    /// <exception cref="ZabException">Another request failed.</exception>
    public async Task ApplyAsync(IProgress<int>? progress = null, CancellationToken cancellationToken = default)
    {
        if (Steps.FirstOrDefault(static step => step.Action == ImportAction.Conflict) is { } conflict)
            throw new InvalidOperationException($"Nothing was imported, because of a conflict at {conflict.Path}: {conflict.Reason}.");

        var created = Steps.Where(static step => step.Action == ImportAction.Create).ToArray();
        var parents = created.Select(static step => SubtreePaths.Parent(step.Path)).ToHashSet();
        var restricted = created.Where(step => parents.Contains(step.Path) && !ImportAcls.LetsAnyoneCreate(step.Source.Acl)).ToHashSet();
        var interim = restricted.Count == 0
            ? []
            : ImportAcls.InterimEntries(await _client.WhoAmIAsync(cancellationToken).ConfigureAwait(false), restricted.First().Path);

        var creates = created.Select(step => Creation(step, restricted.Contains(step) ? [.. step.Source.Acl, .. interim] : step.Source.Acl));
        var sets = Steps.Where(static step => step.DataVersion is not null)
            .Select(static step => new SetData(step.Path, step.Source.Data, step.DataVersion!.Value));
        var acls = Steps.Reverse().Where(step => step.AclVersion is not null || restricted.Contains(step))
            .Select(static step => new SetAcl(step.Path, step.Source.Acl, step.AclVersion ?? 0));

        // No final ACL is sent before all other writes have succeeded, or it could lock out the import that repeats them.
        var done = await SendAsync(creates.Concat<Request>(sets), 0, progress, cancellationToken).ConfigureAwait(false);
        await SendAsync(acls, done, progress, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<ImportStep> CompareAsync(
        ZabClient client, string path, ExportedZnode source, bool overwrite, CancellationToken cancellationToken)
    {
        if (source.Type == ZnodeType.Ephemeral) return new(path, source, ImportAction.Skip, "ephemeral");
        var data = await client.CallAsync(new GetData(path), cancellationToken).ConfigureAwait(false);
        return data switch
        {
            ErrorReply { Error: ZabError.NoNode } => new(path, source, ImportAction.Create),
            ErrorReply { Error: ZabError.NoAuth } => new(path, source, ImportAction.Unreadable),
            _ => ImportStep.ForExisting(
                path, source, ZabClient.Expect<DataReply>(data, path),
                await client.GetAclAsync(path, cancellationToken).ConfigureAwait(false), overwrite),
        };
    }

    internal static Create Creation(ImportStep step, IReadOnlyList<Acl> acl)
    {
        var mode = step.Source.Type switch
        {
            ZnodeType.Container => CreateMode.Container,
            ZnodeType.TimeToLive => CreateMode.PersistentWithTtl,
            _ => CreateMode.Persistent,
        };
        return new Create(step.Path, step.Source.Data, acl, mode) { TimeToLiveMs = step.Source.TimeToLiveMs };
    }

    /// <summary>Pipelines writes, which a session executes in order, and stops at the first failure. Returns the new count.</summary>
    private async Task<int> SendAsync(IEnumerable<Request> writes, int done, IProgress<int>? progress, CancellationToken cancellationToken)
    {
        var pending = new Queue<(Request Write, Task<Reply> Reply)>();
        var bytes = 0L;
        foreach (var write in writes)
        {
            while (pending.Count >= SubtreeExport.Window || bytes > MaxBytesInFlight) await CompleteOldestAsync().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            pending.Enqueue((write, _client.CallAsync(write, cancellationToken)));
            bytes += SizeOf(write);
        }
        while (pending.Count > 0) await CompleteOldestAsync().ConfigureAwait(false);
        return done;

        async Task CompleteOldestAsync()
        {
            var (write, reply) = pending.Dequeue();
            bytes -= SizeOf(write);
            var answer = await reply.ConfigureAwait(false);
            if (answer is ErrorReply) ZabClient.Expect<DoneReply>(answer, RequestValidation.PathOf(write));
            done++;
            progress?.Report(done);
        }

        static int SizeOf(Request write) => ((write as Create)?.Data ?? (write as SetData)?.Data)?.Length ?? 0;
    }
}
