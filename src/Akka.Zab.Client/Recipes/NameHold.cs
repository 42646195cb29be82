namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A hold on a znode whose name the caller chose, and which other clients may use before and after it. Releasing
/// deletes only the znode that this hold created, never a later one with the same name.
/// </summary>
/// <remarks>
/// A delete can be conditional on the data version, but not on the creating transaction. The release therefore first
/// checks the creating transaction in the latest state, then deletes with the version it found. A successor's znode
/// could be deleted by mistake only if a third party deleted this one, and the successor created its own, between those
/// two steps.
/// </remarks>
public sealed class NameHold : Hold
{
    private readonly ZabClient _zab;

    internal NameHold(ZabClient zab, string path, long fencingToken) : base(zab, path, fencingToken) => _zab = zab;

    /// <summary>The name: the last component of <see cref="Hold.Path"/>.</summary>
    public string Name => Path[(Path.LastIndexOf('/') + 1)..];

    private protected override Task ReleaseAsync() => DeleteOwnAsync(_zab, Path, FencingToken);

    /// <summary>Deletes a znode for certain, unless the session does it, or it is another one by now.</summary>
    internal static async Task DeleteOwnAsync(ZabClient zab, string path, long createdZxid)
    {
        zab = zab.Persistent;
        while (true)
        {
            try
            {
                if (await FindOwnAsync(zab, path, createdZxid, default).ConfigureAwait(false) is not { } own) return;
                await zab.DeleteAsync(path, own.Version).ConfigureAwait(false);
                return;
            }
            catch (ZabException e) when (e.Error is ZabError.NoNode or ZabError.SessionExpired)
            {
                return;
            }
            catch (ZabException e) when (e.Error is ZabError.BadVersion or ZabError.ConnectionLoss)
            {
                // Set meanwhile, or nobody knows what was done: to look tells.
            }
        }
    }

    /// <summary>Takes a name.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The znode that is called so.</param>
    /// <param name="data">Its data.</param>
    /// <param name="cancellation">Stops the waiting; what is taken meanwhile is let go of again.</param>
    /// <param name="parents">What to do about missing znodes above it.</param>
    /// <exception cref="NodeExistsException">Somebody has it.</exception>
    internal static async Task<NameHold> TakeAsync(
        ZabClient zab, string path, byte[] data, CancellationToken cancellation,
        MissingParents parents = MissingParents.CreateContainers)
    {
        var created = await CreateAsync(zab, path, data, cancellation, parents).ConfigureAwait(false);
        await ConfirmAsync(zab, path, created, cancellation).ConfigureAwait(false);
        return new NameHold(zab, path, created);
    }

    /// <summary>
    /// Confirms that the session is alive before its znode becomes a hold, which after a late reply would be lost from the start.
    /// The znode is deleted if that fails or is cancelled.
    /// </summary>
    internal static async Task ConfirmAsync(ZabClient zab, string path, long createdZxid, CancellationToken cancellation)
    {
        try
        {
            await EnsureAliveAsync(zab, cancellation).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ZabException or OperationCanceledException)
        {
            zab.Hub.Outage.Defer(DeleteOwnAsync(zab, path, createdZxid));
            throw;
        }
    }

    /// <summary>Creates an ephemeral znode, and what is missing above it.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">The znode.</param>
    /// <param name="data">Its data.</param>
    /// <param name="cancellation">Stops the waiting; what is created meanwhile is deleted again.</param>
    /// <param name="parents">What to do about missing znodes above it.</param>
    /// <returns>The zxid that created it.</returns>
    /// <exception cref="NodeExistsException">It is there already.</exception>
    internal static async Task<long> CreateAsync(
        ZabClient zab, string path, byte[] data, CancellationToken cancellation,
        MissingParents parents = MissingParents.CreateContainers)
    {
        await zab.WaitForAsync(zab.Hub.Outage.Cleanups, path, cancellation).ConfigureAwait(false);
        // The request is not taken back when the caller stops waiting.
        var creating = zab.Persistent.CreateAsync(
            path, data, new CreateOptions { Mode = CreateMode.Ephemeral, Parents = parents, Protected = true });
        try
        {
            await zab.WaitForAsync(creating, path, cancellation).ConfigureAwait(false);
            return (await creating.ConfigureAwait(false)).Stat.CreatedZxid;
        }
        catch (Exception e) when (e is SessionExpiredException or OperationCanceledException)
        {
            zab.Hub.Outage.Defer(DeleteLaterAsync());
            throw;
        }

        async Task DeleteLaterAsync() =>
            await DeleteOwnAsync(zab, path, (await creating.ConfigureAwait(false)).Stat.CreatedZxid).ConfigureAwait(false);
    }

    /// <summary>Sets the data of a znode, if it is still the one that a transaction created.</summary>
    /// <exception cref="NoNodeException">It is not; whatever has the name now is left alone.</exception>
    internal static async Task SetOwnAsync(
        ZabClient zab, string path, long createdZxid, byte[] data, CancellationToken cancellation)
    {
        while (true)
        {
            var own = await FindOwnAsync(zab, path, createdZxid, cancellation).ConfigureAwait(false)
                ?? throw new NoNodeException(path);
            try
            {
                await zab.SetDataAsync(path, data, own.Version, cancellation).ConfigureAwait(false);
                return;
            }
            catch (BadVersionException)
            {
                // Set at the same time by somebody else: the last one counts.
            }
        }
    }

    /// <summary>The stat of a znode, if it is still the one that a transaction created; else null.</summary>
    internal static async Task<Stat?> FindOwnAsync(
        ZabClient zab, string path, long createdZxid, CancellationToken cancellation)
    {
        // Both are on their way at once, in this order: a server that is behind would still show what is gone.
        var latest = zab.SyncAsync(cancellation);
        var looking = zab.Unordered.ExistsAsync(path, false, cancellation);
        await Task.WhenAll(latest, looking).ConfigureAwait(false);
        return await looking.ConfigureAwait(false) is { } stat && stat.CreatedZxid == createdZxid ? stat : null;
    }
}
