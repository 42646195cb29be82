namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The wait queue of a shared lock. An upgrade overtakes the readers behind a waiting writer, so the order of the nodes
/// alone does not show who holds the lock.
/// </summary>
/// <remarks>
/// <para>
/// An upgrade is granted by a compare-and-set that writes the data of the lock's znode back unchanged. The zxid of that
/// write is its token. A reader that it may overtake competes for the same version, so only one of them is granted.
/// </para>
/// <para>
/// The same transaction marks the upgrade's node with version 1. An overtaken reader that sees the mark waits in its
/// place. A release request takes precedence over the mark, and such a reader then queues again behind the upgrade.
/// </para>
/// </remarks>
/// <param name="zab">The client.</param>
/// <param name="path">The lock's znode, which is the parent of the nodes.</param>
internal sealed class SharedLockLine(ZabClient zab, string path)
{
    private readonly WaitingLine _line = new(zab, path) { IsLock = true };

    public string Path => path;

    /// <summary>Creates a node and waits for its turn.</summary>
    /// <param name="kind">The kind of the node.</param>
    /// <param name="basis">For an upgrade, the path of its upgradeable node; otherwise null.</param>
    /// <param name="deadline">Ends the wait.</param>
    /// <returns>Null if others are still ahead after the timeout.</returns>
    public async Task<Taken?> TakeAsync(string kind, string? basis, Deadline deadline)
    {
        while (await _line.AcquireAsync(kind, NodeTags.MarkerOf(kind), [], deadline).ConfigureAwait(false) is { } turn)
        {
            Grant grant;
            try
            {
                grant = await WaitForGrantAsync(turn, basis, deadline).ConfigureAwait(false);
            }
            catch
            {
                zab.Session.CleanUp(_line.LeaveAsync(turn.WaitNode));
                throw;
            }
            if (grant.Token is { } token)
                return new(_line.PathOf(turn.WaitNode), token, kind == LockRules.Shared ? _line.KeepCache(turn) : null);
            await deadline.FinishAsync(_line.LeaveAsync(turn.WaitNode)).ConfigureAwait(false);
            if (!grant.MustRequeue) break;
        }
        return null;
    }

    /// <summary>Asks the holders to release the lock.</summary>
    /// <returns>True if there was one.</returns>
    public async Task<bool> RequestReleaseAsync(CancellationToken cancellation)
    {
        var listing = new QueueListing(await _line.ReadAsync(cancellation).ConfigureAwait(false), default);
        var through = listing.Line.Where(node => listing.BlockerOf(node) is null);
        return await ReleaseRequest.WriteAsync(zab, _line, through, cancellation).ConfigureAwait(false);
    }

    private static bool IsMarked(DataReply upgrade) => upgrade.Stat.Version == 1 && !ReleaseRequest.Is(upgrade.Data);

    /// <summary>Returns a token or the order to requeue; neither after the timeout.</summary>
    private async Task<Grant> WaitForGrantAsync(Turn first, string? basis, Deadline deadline)
    {
        for (var turn = first; turn is not null; turn = await _line.WaitAsync(turn, deadline).ConfigureAwait(false))
        {
            // In a long queue, no upgradeable node is before a turn without a listing, so no upgrade can overtake it.
            if (turn.Listing is not { } listing) return new(turn.Token);
            var grant = await (basis is null
                ? GrantListedAsync(turn, listing, deadline.Token)
                : GrantUpgradeAsync(turn, basis, deadline.Token)).ConfigureAwait(false);
            if (grant.Token is not null || grant.MustRequeue) return grant;
            if (grant.Upgrade is { } upgrade
                && await _line.WatchAsync(upgrade, deadline, version: 1).ConfigureAwait(false) == NodeChange.None)
            {
                break;
            }
        }
        return default;
    }

    private async Task<Grant> GrantListedAsync(Turn turn, QueueListing listing, CancellationToken cancellationToken)
    {
        if (listing.FirstUpgrade is not { } upgrade) return new(turn.Token);
        // The lock's znode is read first, so that a grant in between shows its mark and costs no place.
        var queue = LockRules.MayBeOvertaken(listing.Line, turn.WaitNode)
            ? await ReadQueueAsync(cancellationToken).ConfigureAwait(false)
            : null;
        if (await ReadAsync(upgrade, cancellationToken).ConfigureAwait(false) is not { } node) return default;
        if (IsMarked(node)) return new(Upgrade: upgrade);
        if (queue is null) return new(turn.Token);
        // The upgrade may hold the lock without a mark. Or it waits for this node.
        if (queue.Stat.ModifiedZxid > node.Stat.CreatedZxid) return new(MustRequeue: true);
        try
        {
            // The new version makes the upgrade list the queue again.
            return await WriteAsync(
                [new Check(_line.PathOf(turn.WaitNode)), new SetData(path, queue.Data, queue.Stat.Version)],
                cancellationToken).ConfigureAwait(false);
        }
        catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
        {
            return default;
        }
    }

    private async Task<Grant> GrantUpgradeAsync(Turn turn, string basis, CancellationToken cancellationToken)
    {
        var (mine, at) = (turn.WaitNode, _line.PathOf(turn.WaitNode));
        var (reading, readingQueue) = (ReadAsync(mine, cancellationToken), ReadQueueAsync(cancellationToken));
        await Task.WhenAll((Task)reading, readingQueue).ConfigureAwait(false);
        var node = await reading.ConfigureAwait(false) ?? throw _line.Deleted(mine);
        var queue = await readingQueue.ConfigureAwait(false);
        WriteRequest mark = node.Stat.Version == 0 ? new SetData(at, node.Data, 0) : new Check(at);
        try
        {
            // The version is the listing's, because a reader may have been granted since then.
            return await WriteAsync(
                [mark, new Check(basis), new SetData(path, queue.Data, turn.Queue.Version)], cancellationToken)
                .ConfigureAwait(false);
        }
        catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
        {
            // A marked upgrade must not wait in the queue again, because the nodes before it may now wait for it.
            await zab.SyncAsync(cancellationToken).ConfigureAwait(false);
            return await ReadAsync(mine, cancellationToken).ConfigureAwait(false) is { } found && IsMarked(found)
                ? new(found.Stat.ModifiedZxid)
                : default(Grant);
        }
    }

    /// <summary>Commits a transaction that ends with a write of the lock's znode. The token is its zxid.</summary>
    private async Task<Grant> WriteAsync(WriteRequest[] operations, CancellationToken cancellationToken)
    {
        try
        {
            var results = await zab.MultiAsync(operations, cancellationToken).ConfigureAwait(false);
            return new(ZabClient.Expect<StatReply>(results[^1], path).Stat.ModifiedZxid);
        }
        catch (ZabException e) when (e.Error == ZabError.BadVersion)
        {
            return default;
        }
    }

    private Task<DataReply> ReadQueueAsync(CancellationToken cancellationToken) =>
        zab.Unordered.GetDataAsync(path, false, cancellationToken);

    private Task<DataReply?> ReadAsync(WaitNode node, CancellationToken cancellationToken) =>
        zab.TryReadAsync<DataReply>(new GetData(_line.PathOf(node)), cancellationToken);

    /// <summary>A granted node.</summary>
    /// <param name="Path">Its path.</param>
    /// <param name="Token">The fencing token.</param>
    /// <param name="Cache">What a reader keeps for the client's next readers while it holds.</param>
    internal sealed record Taken(string Path, long Token, IDisposable? Cache);

    /// <summary>The outcome of a turn. The default means that the queue must be read again.</summary>
    /// <param name="Token">The fencing token, if the lock is granted.</param>
    /// <param name="Upgrade">A granted upgrade to wait for.</param>
    /// <param name="MustRequeue">True if the node must be replaced by one behind an upgrade.</param>
    private readonly record struct Grant(long? Token = null, WaitNode? Upgrade = null, bool MustRequeue = false);
}
