using Akka.Zab.Client.Restoring;

namespace Akka.Zab.Client.Subtrees;

/// <summary>The plan for writing a <see cref="SubtreeExport"/> into an ensemble. An import never deletes a znode.</summary>
public sealed class SubtreeImport
{
    private readonly ZabClient _client;
    private readonly SubtreeExport _export;
    private readonly string _root;
    private readonly ImportDecision[] _decisions;
    private readonly Stack<ImportStep> _ancestors = new();
    private readonly ImportCounters _counters = new();
    private Destination _destination = new();

    private SubtreeImport(ZabClient client, SubtreeExport export, string root) =>
        (_client, _export, _root, _decisions) = (client, export, root, new ImportDecision[export.Znodes.Count]);

    /// <summary>Sentences for people about the sequence counters that the import cannot restore.</summary>
    public IEnumerable<string> Warnings => _counters.Warnings;

    /// <summary>One step for each missing ancestor of the destination and for each exported znode, parents first.</summary>
    /// <remarks>Each enumeration reads the export again.</remarks>
    public IEnumerable<ImportStep> Steps =>
        _ancestors.Concat(_export.Znodes.Select((znode, i) => new ImportStep(PathOf(znode), znode, _decisions[i])));

    /// <summary>Compares an export with the ensemble, and changes nothing.</summary>
    /// <param name="client">The client, which <see cref="ApplyAsync"/> uses too.</param>
    /// <param name="export">The subtree to import. Dispose it only after the import.</param>
    /// <param name="to">
    /// The new path of the subtree's root; null for its original path. Missing ancestors get the default ACL.
    /// </param>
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
        await import.ReadDestinationAsync(overwrite, cancellationToken).ConfigureAwait(false);
        await import.CompareAllAsync(overwrite, progress, cancellationToken).ConfigureAwait(false);
        if (Counters.NumberIn(root) >= 0 && import._decisions[0].Action == ImportAction.Create)
            import._counters.Warn(ZnodePath.Parent(root), "the file has a sequential znode without that parent");
        return import;
    }

    /// <summary>Returns the number of steps with an action.</summary>
    /// <param name="action">The action to count.</param>
    public int CountOf(ImportAction action) =>
        _decisions.Count(decision => decision.Action == action) + _ancestors.Count(step => step.Action == action);

    /// <summary>Makes the planned changes. After a failure, plan and apply again to complete them.</summary>
    /// <remarks>
    /// They are one transaction if they fit into a request and all servers run Akka.Zab 0.4 or later. Otherwise, a
    /// znode whose ACL would stop the import has entries for the client's login, or else its address, meanwhile.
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

        var writes = Steps.Where(static step => step.Decision.Writes != UndoActions.None).Select(WriteOf);
        var transactions = RestoreTransactions.Of(writes, _destination);
        if (TransactionPacker.RequireSizes(transactions, _destination) > 1 && _destination.IsExtended)
            transactions = RestoreChecks.Of(writes, _destination).Concat(transactions);
        var done = 0;
        await WritePipeline.SendAsync(_client, transactions, Report, cancellationToken).ConfigureAwait(false);

        void Report(WriteRequest transaction)
        {
            foreach (var write in transaction is Multi multi ? multi.Operations : [transaction])
                if (write is not IExtendedWrite) progress?.Report(++done);
        }
    }

    private ZnodeWrite WriteOf(ImportStep step)
    {
        var (source, decision) = (step.Source, step.Decision);
        var wanted = new PastZnode(step.Path, default)
        {
            Data = source.Data,
            Acl = source.Acl,
            Mode = source.Type switch
            {
                ZnodeType.Container => CreateMode.Container,
                ZnodeType.TimeToLive => CreateMode.PersistentWithTtl,
                _ => CreateMode.Persistent,
            },
            TimeToLive = TimeSpan.FromMilliseconds(source.TimeToLiveMs),
        };
        return new ZnodeWrite(step.Path, decision.Writes, decision.Current, wanted)
        {
            Counters = _counters.Of(step.Path, decision),
            MayInherit = step.Path.Length < _root.Length,
            ForChildren = decision.NewChildren > 0 ? Permissions.Create : Permissions.None,
        };
    }

    private async Task ReadDestinationAsync(bool overwrite, CancellationToken cancellationToken)
    {
        var setsAcls = overwrite || _export.Znodes.Any(static znode => !znode.Acl.SequenceEqual(Acl.Open));
        _destination = await Destination.ReadAsync(_client, setsAcls, cancellationToken).ConfigureAwait(false);
        await _client.SyncAsync(cancellationToken).ConfigureAwait(false);
        await FindMissingAncestorsAsync(cancellationToken).ConfigureAwait(false);
        if (!_destination.IsExtended)
        {
            // ZooKeeper does not announce its request limit.
            _destination = _destination with { TransactionBytes = 0 };
            return;
        }
        var paths = Steps.Select(static step => step.Path);
        await _counters.ReadAsync(_client, paths.First(), paths, cancellationToken).ConfigureAwait(false);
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
        var count = 0;
        foreach (var znode in _export.Znodes)
        {
            if (pending.Count == SubtreeExport.Window) await CompleteOldestAsync().ConfigureAwait(false);
            pending.Enqueue((znode, CompareAsync(znode, overwrite, cancellationToken)));
        }
        while (pending.Count > 0) await CompleteOldestAsync().ConfigureAwait(false);
        Add(null);

        async Task CompleteOldestAsync()
        {
            var (znode, decision) = pending.Dequeue();
            Add(new ImportStep(PathOf(znode), znode, await decision.ConfigureAwait(false)));
            progress?.Report(count);
        }

        void Add(ImportStep? step)
        {
            foreach (var (index, decision) in _counters.Add(count++, step, _destination))
                _decisions[index] = decision.Writes == UndoActions.None ? decision with { Current = null } : decision;
        }
    }

    private async Task<ImportDecision> CompareAsync(ExportedZnode source, bool overwrite, CancellationToken cancellationToken)
    {
        if (source.Type == ZnodeType.Ephemeral) return new(ImportAction.Skip, "ephemeral");
        var path = PathOf(source);
        var data = await _client.Unordered.CallAsync(new GetData(path), cancellationToken).ConfigureAwait(false);
        if (data is ErrorReply { Error: ZabError.NoNode }) return ImportDecision.Create;
        var value = data is ErrorReply { Error: ZabError.NoAuth } ? null : ZabClient.Expect<DataReply>(data, path);
        var acl = await _client.Unordered.CallAsync(new GetAcl(path), cancellationToken).ConfigureAwait(false);
        return acl is ErrorReply { Error: ZabError.NoAuth }
            ? new(ImportAction.Unreadable)
            : ImportDecision.ForExisting(source, value, ZabClient.Expect<AclReply>(acl, path), overwrite);
    }

    private async Task FindMissingAncestorsAsync(CancellationToken cancellationToken)
    {
        for (var path = ZnodePath.Parent(_root); path != "/"; path = ZnodePath.Parent(path))
        {
            if (await _client.Unordered.CallAsync(new Exists(path), cancellationToken)
                .ConfigureAwait(false) is not ErrorReply { Error: ZabError.NoNode }) return;
            var decision = ImportDecision.Create with { Reason = "missing parent" };
            _ancestors.Push(new(path, new ExportedZnode(path, [], _client.DefaultAcl, ZnodeType.Persistent), decision));
        }
    }
}
