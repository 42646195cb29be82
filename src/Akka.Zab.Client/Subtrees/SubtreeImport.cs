namespace Akka.Zab.Client.Subtrees;

/// <summary>The plan for writing a <see cref="SubtreeExport"/> into an ensemble. An import never deletes a znode.</summary>
public sealed class SubtreeImport
{
    private readonly ZabClient _client;
    private readonly SubtreeExport _export;
    private readonly string _root;
    private readonly ImportDecision[] _decisions;
    private readonly Stack<ImportStep> _ancestors = new();

    private SubtreeImport(ZabClient client, SubtreeExport export, string root) =>
        (_client, _export, _root, _decisions) = (client, export, root, new ImportDecision[export.Znodes.Count]);

    /// <summary>One step for each missing ancestor of the destination and for each exported znode, parents first.</summary>
    /// <remarks>Each enumeration reads the export again.</remarks>
    public IEnumerable<ImportStep> Steps =>
        _ancestors.Concat(_export.Znodes.Select((znode, i) => new ImportStep(PathOf(znode), znode, _decisions[i])));

    /// <summary>Compares an export with the ensemble, and changes nothing.</summary>
    /// <param name="client">The client, which <see cref="ApplyAsync"/> uses too.</param>
    /// <param name="export">The subtree to import. Dispose it only after the import.</param>
    /// <param name="to">The new path of the subtree's root; null for its original path. Missing ancestors get the open ACL.</param>
    /// <param name="overwrite">True to overwrite znodes whose data or ACL differs; false to make them conflicts.</param>
    /// <param name="progress">Receives the number of znodes compared so far.</param>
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
        ZnodePath.Check(root);
        var import = new SubtreeImport(client, export, root);
        foreach (var znode in export.Znodes) import.Check(znode);
        await client.SyncAsync(cancellationToken).ConfigureAwait(false);
        await import.CompareAllAsync(overwrite, progress, cancellationToken).ConfigureAwait(false);
        if (import._decisions[0].Action == ImportAction.Create) await import.FindMissingAncestorsAsync(cancellationToken).ConfigureAwait(false);
        return import;
    }

    /// <summary>Returns the number of steps with an action.</summary>
    /// <param name="action">The action to count.</param>
    public int CountOf(ImportAction action) =>
        _decisions.Count(decision => decision.Action == action) + _ancestors.Count(step => step.Action == action);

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

        var interim = Steps.FirstOrDefault(static step => step.Decision is { Action: ImportAction.Create, AclVersion: not null }) is { } restricted
            ? ImportAcls.InterimEntries(await _client.WhoAmIAsync(cancellationToken).ConfigureAwait(false), restricted.Path)
            : [];
        var contents = Steps.Select(Request? (step) => step.Decision switch
        {
            { Action: ImportAction.Create, AclVersion: null } => Creation(step, step.Source.Acl),
            { Action: ImportAction.Create } => Creation(step, [.. step.Source.Acl, .. interim]),
            { DataVersion: { } version } => new SetData(step.Path, step.Source.Data, version),
            _ => null,
        });
        var acls = Steps.Select(static step => step.Decision.AclVersion is { } version ? new SetAcl(step.Path, step.Source.Acl, version) : null);

        // No final ACL is sent before all other writes have succeeded, or it could lock out the import that repeats them.
        var done = 0;
        foreach (var writes in new[] { contents, acls })
            await WritePipeline.SendAsync(_client, writes.OfType<Request>(), () => progress?.Report(++done), cancellationToken).ConfigureAwait(false);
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

    private string PathOf(ExportedZnode znode) => ZnodePath.Move(znode.Path, _export.Root, _root);

    private void Check(ExportedZnode znode)
    {
        if (ZnodePath.IsReserved(PathOf(znode), _client)) throw ZnodePath.ReservedError(PathOf(znode));
        if (znode.Type != ZnodeType.Ephemeral && znode.Acl.Select(ImportAcls.FaultOf).FirstOrDefault(static fault => fault is not null) is { } cause)
            throw ZabException.For(ZabError.InvalidAcl, znode.Path).Because(cause);
    }

    private async Task CompareAllAsync(bool overwrite, IProgress<int>? progress, CancellationToken cancellationToken)
    {
        var pending = new Queue<(ExportedZnode Znode, Task<ImportDecision> Decision)>();
        ExportedZnode? previous = null;
        var count = 0;
        foreach (var znode in _export.Znodes)
        {
            if (pending.Count == SubtreeExport.Window) await CompleteOldestAsync().ConfigureAwait(false);
            pending.Enqueue((znode, CompareAsync(znode, overwrite, cancellationToken)));
        }
        while (pending.Count > 0) await CompleteOldestAsync().ConfigureAwait(false);

        async Task CompleteOldestAsync()
        {
            var (znode, decision) = pending.Dequeue();
            // In depth-first order, a parent is directly followed by its first child.
            if (previous is not null && _decisions[count - 1].Action == ImportAction.Create
                && ZnodePath.IsWithin(znode.Path, previous.Path) && !ImportAcls.LetsAnyoneCreate(previous.Acl))
            {
                _decisions[count - 1] = new(ImportAction.Create, AclVersion: 0);
            }
            _decisions[count++] = await decision.ConfigureAwait(false);
            previous = znode;
            progress?.Report(count);
        }
    }

    private async Task<ImportDecision> CompareAsync(ExportedZnode source, bool overwrite, CancellationToken cancellationToken)
    {
        if (source.Type == ZnodeType.Ephemeral) return new(ImportAction.Skip, "ephemeral");
        var path = PathOf(source);
        var data = await _client.Unordered.CallAsync(new GetData(path), cancellationToken).ConfigureAwait(false);
        return data switch
        {
            ErrorReply { Error: ZabError.NoNode } => new(ImportAction.Create),
            ErrorReply { Error: ZabError.NoAuth } => new(ImportAction.Unreadable),
            _ => ImportDecision.ForExisting(
                source, ZabClient.Expect<DataReply>(data, path),
                await _client.Unordered.GetAclAsync(path, cancellationToken).ConfigureAwait(false), overwrite),
        };
    }

    private async Task FindMissingAncestorsAsync(CancellationToken cancellationToken)
    {
        for (var path = ZnodePath.Parent(_root); path != "/"; path = ZnodePath.Parent(path))
        {
            if (await _client.Unordered.CallAsync(new Exists(path), cancellationToken)
                .ConfigureAwait(false) is not ErrorReply { Error: ZabError.NoNode }) return;
            _ancestors.Push(new(path, new ExportedZnode(path, [], Acl.Open, ZnodeType.Persistent), new(ImportAction.Create, "missing parent")));
        }
    }
}
