namespace Akka.Zab.Client.Recipes;

/// <summary>Joins the workers, which all have one partition count. The first to join may change that count.</summary>
internal sealed class PartitionMembership(PartitionSession session, PartitionSettings settings)
{
    private readonly ZabClient _zab = session.Zab;

    /// <summary>The partition count of a live worker; null if its znode is gone or is not a worker's.</summary>
    public async Task<int?> ReadCountAsync(string name, CancellationToken cancellationToken)
    {
        var worker = await ReadAsync(Paths.Child(settings.Workers, name), cancellationToken).ConfigureAwait(false);
        if (worker is not { Stat.EphemeralOwner: not 0 }) return null;
        // A live worker whose data was overwritten still needs its share.
        return PartitionAssignment.Parse(worker.Data)?.Count ?? settings.Count;
    }

    /// <summary>Waits until the worker's name is free, and takes it.</summary>
    /// <exception cref="InvalidOperationException">Another count is in use.</exception>
    public async Task<Hold> JoinAsync(CancellationToken cancellationToken)
    {
        var empty = PartitionAssignment.Empty(settings.Count).ToBytes();
        while (!await TryAgreeOnCountAsync(empty, cancellationToken).ConfigureAwait(false))
        {
            // Another worker joined at the same time.
        }
        var path = Paths.Child(settings.Workers, settings.WorkerName);
        var membership = await session.TakeAsync(path, empty, null, cancellationToken).ConfigureAwait(false);
        try
        {
            // The new version fails a change of the count that began before this worker was listed.
            await _zab.SetDataAsync(settings.Owners, [], -1, cancellationToken).ConfigureAwait(false);
            return membership;
        }
        catch
        {
            await session.ReleaseAsync(membership).ConfigureAwait(false);
            throw;
        }
    }

    private async Task<bool> TryAgreeOnCountAsync(byte[] empty, CancellationToken cancellationToken)
    {
        await _zab.CreatePathAsync(settings.Owners, cancellation: cancellationToken).ConfigureAwait(false);
        await _zab.SyncAsync(cancellationToken).ConfigureAwait(false);
        var stored = await ReadAsync(settings.Assignment, cancellationToken).ConfigureAwait(false);
        var count = PartitionAssignment.Parse(stored?.Data)?.Count;
        if (count == settings.Count) return true;

        var joins = await _zab.GetDataAsync(settings.Owners, false, cancellationToken).ConfigureAwait(false);
        var workers = await _zab.TryReadAsync<ChildrenReply>(new GetChildren(settings.Workers), cancellationToken)
            .ConfigureAwait(false);
        foreach (var name in workers?.Names ?? [])
        {
            if (await ReadCountAsync(name, cancellationToken).ConfigureAwait(false) is not { } inUse) continue;
            settings.RequireCount(inUse);
            return true;
        }
        // Work that ignores cancellation outlives its worker's membership.
        var owners = await _zab.GetDataAsync(settings.Owners, false, cancellationToken).ConfigureAwait(false);
        WriteRequest write = stored is null
            ? new Create(settings.Assignment, empty, _zab.DefaultAcl)
            : new SetData(settings.Assignment, empty, stored.Stat.Version);
        if (owners.Stat.Version != joins.Stat.Version) return false;
        if (count is { } previous && owners.Stat.ChildCount > 0) settings.RequireCount(previous);
        try
        {
            await _zab.MultiAsync([new Check(settings.Owners, joins.Stat.Version), write], cancellationToken)
                .ConfigureAwait(false);
            return true;
        }
        catch (ZabException e) when (e.Error is ZabError.BadVersion or ZabError.NodeExists)
        {
            return false;
        }
    }

    private Task<DataReply?> ReadAsync(string path, CancellationToken cancellationToken) =>
        _zab.TryReadAsync<DataReply>(new GetData(path), cancellationToken);
}
