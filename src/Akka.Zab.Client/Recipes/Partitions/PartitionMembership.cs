namespace Akka.Zab.Client.Recipes;

/// <summary>Joins the workers, which all have one partition count. The first to join may change that count.</summary>
internal sealed class PartitionMembership(PartitionSession session, PartitionSettings settings)
{
    private readonly ZabClient _zab = session.Zab;
    private readonly byte[] _empty = PartitionAssignment.Empty(settings.Count).ToBytes();

    /// <summary>The partition count of a live worker; null if its znode is gone or is not a worker's.</summary>
    public async Task<int?> ReadCountAsync(string name, CancellationToken cancellationToken)
    {
        var worker = await ReadAsync(Paths.Child(settings.Workers, name), cancellationToken).ConfigureAwait(false);
        if (worker is not { Stat.EphemeralOwner: not 0 }) return null;
        // A live worker whose data was overwritten still needs its share.
        return PartitionAssignment.Parse(worker.Data)?.Count ?? settings.Count;
    }

    /// <summary>Waits until the worker's name is free, and takes it.</summary>
    /// <param name="hasWorked">True if the worker rejoins, so that remaining holds may have its own count.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">Another count is in use.</exception>
    /// <exception cref="BadVersionException">The count cannot be changed yet; try again.</exception>
    public async Task<Hold> JoinAsync(bool hasWorked, CancellationToken cancellationToken)
    {
        await AgreeOnCountAsync(isListed: false, hasWorked, cancellationToken).ConfigureAwait(false);
        var path = Paths.Child(settings.Workers, settings.WorkerName);
        var membership = await session.TakeAsync(path, _empty, null, cancellationToken).ConfigureAwait(false);
        try
        {
            // The new version fails a change of the count that began before this worker was listed.
            await _zab.SetDataAsync(settings.Owners, [], -1, cancellationToken).ConfigureAwait(false);
            // A change that finished before then must not be mistaken for damage, and repaired.
            await AgreeOnCountAsync(isListed: true, hasWorked, cancellationToken).ConfigureAwait(false);
            return membership;
        }
        catch
        {
            await session.ReleaseAsync(membership).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Confirms that no live worker has a count. Returns a check that fails after the next join.</summary>
    /// <exception cref="InvalidOperationException">The count is in use.</exception>
    public async Task<Check> RequireUnusedAsync(int count, CancellationToken cancellationToken)
    {
        var noJoin = await FenceJoinsAsync(cancellationToken).ConfigureAwait(false);
        if (await FindCountAsync(count, settings.WorkerName, cancellationToken).ConfigureAwait(false) == count)
            settings.RequireCount(count);
        return noJoin;
    }

    private async Task<Check> FenceJoinsAsync(CancellationToken cancellationToken)
    {
        await _zab.CreatePathAsync(settings.Owners, cancellation: cancellationToken).ConfigureAwait(false);
        await _zab.SyncAsync(cancellationToken).ConfigureAwait(false);
        var joins = await _zab.GetDataAsync(settings.Owners, false, cancellationToken).ConfigureAwait(false);
        return new Check(settings.Owners, joins.Stat.Version);
    }

    /// <summary>Returns the wanted count if a live worker has it, or else any worker's; null without workers.</summary>
    private async Task<int?> FindCountAsync(int wanted, string? except, CancellationToken cancellationToken)
    {
        var workers = await _zab.TryReadAsync<ChildrenReply>(new GetChildren(settings.Workers), cancellationToken)
            .ConfigureAwait(false);
        int? found = null;
        foreach (var name in workers?.Names.Where(name => name != except) ?? [])
        {
            found = await ReadCountAsync(name, cancellationToken).ConfigureAwait(false) ?? found;
            if (found == wanted) break;
        }
        return found;
    }

    private async Task AgreeOnCountAsync(bool isListed, bool hasWorked, CancellationToken cancellationToken)
    {
        var noJoin = await FenceJoinsAsync(cancellationToken).ConfigureAwait(false);
        var stored = await ReadAsync(settings.Assignment, cancellationToken).ConfigureAwait(false);
        var count = PartitionAssignment.Parse(stored?.Data)?.Count;
        if (isListed && count == settings.Count) return;

        // Live workers outrank the stored count, which an undo may have changed.
        var self = isListed ? settings.WorkerName : null;
        var inUse = await FindCountAsync(settings.Count, self, cancellationToken).ConfigureAwait(false);
        if (inUse is not null) settings.RequireCount(inUse.Value);
        if ((inUse ?? count) == settings.Count) return;

        // Work that ignores cancellation outlives its worker's membership.
        var owners = await _zab.GetDataAsync(settings.Owners, false, cancellationToken).ConfigureAwait(false);
        WriteRequest write = stored is null
            ? new Create(settings.Assignment, _empty, _zab.DefaultAcl)
            : new SetData(settings.Assignment, _empty, stored.Stat.Version);
        if (count is { } previous && owners.Stat.ChildCount > 0)
        {
            if (!hasWorked && owners.Stat.Version == noJoin.Version) settings.RequireCount(previous);
            throw new BadVersionException(settings.Owners);
        }
        await _zab.MultiAsync([noJoin, write], cancellationToken).ConfigureAwait(false);
    }

    private Task<DataReply?> ReadAsync(string path, CancellationToken cancellationToken) =>
        _zab.TryReadAsync<DataReply>(new GetData(path), cancellationToken);
}
