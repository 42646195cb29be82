namespace Akka.Zab.Client.Recipes;

/// <summary>An ephemeral znode of a recipe. Neither cancellation, an outage nor throttling leaves it behind.</summary>
/// <param name="zab">The client of the session that owns it.</param>
/// <param name="path">Its path.</param>
/// <param name="createdZxid">
/// The transaction that created it, if others may use its name before and after it; null if the name is unique.
/// </param>
internal sealed class OwnedZnode(ZabClient zab, string path, long? createdZxid = null)
{
    /// <summary>Creates a znode with a chosen name, and its missing ancestors. Returns the creating zxid.</summary>
    /// <exception cref="NodeExistsException">The name is taken.</exception>
    public static async Task<long> CreateAsync(
        ZabClient zab, string path, byte[] data, MissingParents parents, CancellationToken cancellationToken)
    {
        var copy = data.ToArray();
        var created = await CreateAsync(
            zab, path, () => SharedCreate.CreateAsync(zab, path, copy, parents, cancellationToken),
            reply => new OwnedZnode(zab, path, reply.Stat.CreatedZxid), hasUniqueName: false, cancellationToken)
            .ConfigureAwait(false);
        return created.Stat.CreatedZxid;
    }

    /// <summary>Runs a create, and deletes its znode if the caller has stopped waiting.</summary>
    /// <param name="zab">The caller's client, which decides whether an outage ends the wait.</param>
    /// <param name="path">The path for errors.</param>
    /// <param name="create">Creates the znode on <see cref="ZabClient.Persistent"/>.</param>
    /// <param name="znodeOf">Returns the znode of the result.</param>
    /// <param name="hasUniqueName">
    /// True if later creates of the path need not wait until a cancelled one is undone.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait, but not the request.</param>
    public static async Task<T> CreateAsync<T>(
        ZabClient zab, string path, Func<Task<T>> create, Func<T, OwnedZnode> znodeOf, bool hasUniqueName,
        CancellationToken cancellationToken)
    {
        await zab.WaitForAsync(zab.Session.Outage.CleanupsFor(path), path, cancellationToken).ConfigureAwait(false);
        var creating = create();
        try
        {
            await zab.WaitForAsync(creating, path, cancellationToken).ConfigureAwait(false);
            return await creating.ConfigureAwait(false);
        }
        catch (Exception e) when (e is SessionExpiredException or OperationCanceledException)
        {
            if (hasUniqueName && e is OperationCanceledException) zab.Session.CleanUp(UndoAsync());
            else zab.Session.Outage.Defer(UndoAsync(), hasUniqueName ? null : path);
            throw;
        }

        async Task UndoAsync() =>
            await znodeOf(await creating.ConfigureAwait(false)).DeleteAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Confirms that the session is alive before the znode becomes a hold, which after a late reply would be lost from
    /// the start. The znode is deleted if that fails or is cancelled.
    /// </summary>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Hold.EnsureAliveAsync(zab, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ZabException or OperationCanceledException)
        {
            zab.Session.Outage.Defer(DeleteAsync(), createdZxid is null ? null : path);
            throw;
        }
    }

    /// <summary>Returns the latest stat; null if the znode is gone, or another one has its name.</summary>
    public Task<Stat?> FindAsync(CancellationToken cancellationToken) => FindAsync(zab, cancellationToken);

    /// <exception cref="NoNodeException">The znode is gone; a later one with its name is left alone.</exception>
    public async Task SetDataAsync(byte[] data, CancellationToken cancellationToken)
    {
        var outcome = await TryWriteAsync(zab, [new SetData(path, data)], cancellationToken).ConfigureAwait(false);
        if (outcome == ZabError.ConnectionLoss) throw ZabException.For(outcome, path);
        while (outcome != ZabError.Ok)
        {
            var own = await FindAsync(cancellationToken).ConfigureAwait(false) ?? throw new NoNodeException(path);
            try
            {
                await zab.SetDataAsync(path, data, own.Version, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (BadVersionException)
            {
                // Another client has set it at the same time, and the last write wins.
            }
        }
    }

    /// <summary>Writes in one transaction with a check of the creating zxid, which saves a sync and a read.</summary>
    /// <returns>
    /// <see cref="ZabError.Ok"/>, the error of one of its operations, or <see cref="ZabError.ConnectionLoss"/> if the
    /// outcome is unknown. <see cref="ZabError.Unimplemented"/> means that the caller has to read the znode instead.
    /// </returns>
    public Task<ZabError> TryWriteAsync(WriteRequest[] writes) => TryWriteAsync(zab, writes, CancellationToken.None);

    /// <summary>Deletes the znode, unless it is gone or the end of the session deletes it.</summary>
    public Task DeleteAsync() => RetryAsync(zab.Persistent, DeleteIfOwnAsync);

    /// <summary>Deletes the znode in a transaction that checks the creating zxid, whichever session owns it.</summary>
    /// <exception cref="UnimplementedException">The servers are Apache ZooKeeper.</exception>
    public Task DeleteAtomicallyAsync() => RetryAsync(zab, async client =>
    {
        var outcome = await TryWriteAsync(client, [new Delete(path)], CancellationToken.None).ConfigureAwait(false);
        if (!IsGone(outcome)) throw ZabException.For(outcome, path);
    });

    // BadVersion means that another znode has its name.
    private static bool IsGone(ZabError outcome) => outcome is ZabError.Ok or ZabError.NoNode or ZabError.BadVersion;

    // A read-only server keeps the client connected, so nothing would limit the wait of a release.
    private static Task RetryAsync(ZabClient client, Func<ZabClient, Task> delete) =>
        new SessionSource(client).RetryAsync(
            delete,
            new RetryPolicy(RetryScope.Transient)
            {
                IsFatal = static failure => failure is ZabException { Error: ZabError.NotReadOnly },
            },
            CancellationToken.None);

    private async Task DeleteIfOwnAsync(ZabClient client)
    {
        var outcome = await TryWriteAsync(client, [new Delete(path)], CancellationToken.None).ConfigureAwait(false);
        if (IsGone(outcome) || outcome == ZabError.SessionExpired) return;
        // A unique name needs no check at first, which keeps the release of a lock to one request.
        for (var mustCheck = createdZxid is not null; ; mustCheck = true)
        {
            try
            {
                var own = mustCheck ? await FindAsync(client, CancellationToken.None).ConfigureAwait(false) : null;
                if (mustCheck && own is null) return;
                await client.DeleteAsync(path, own?.Version ?? -1).ConfigureAwait(false);
                return;
            }
            catch (ZabException e) when (e.Error is ZabError.NoNode or ZabError.SessionExpired)
            {
                return;
            }
            catch (ZabException e) when (e.Error is ZabError.BadVersion or ZabError.ConnectionLoss)
            {
                // The data has changed or the outcome is unknown, so the znode is read again.
            }
        }
    }

    private async Task<ZabError> TryWriteAsync(
        ZabClient client, WriteRequest[] writes, CancellationToken cancellationToken)
    {
        if (createdZxid is not { } created) return ZabError.Unimplemented;
        var multi = new Multi([new CheckAccess(path, Permissions.Read, created), .. writes]);
        var reply = await client.CallAsync(multi, cancellationToken).ConfigureAwait(false);
        return reply switch
        {
            // A value near the size limit fits only into a request by itself.
            ErrorReply { Error: ZabError.Unimplemented or ZabError.MarshallingError } => ZabError.Unimplemented,
            ErrorReply { Error: ZabError.ConnectionLoss or ZabError.SessionExpired } failure => failure.Error,
            _ => ZabClient.Expect<MultiReply>(reply, path).Error,
        };
    }

    private async Task<Stat?> FindAsync(ZabClient client, CancellationToken cancellationToken)
    {
        // The sync is pipelined before the read, because a lagging server would still show a deleted znode.
        var syncing = client.SyncAsync(cancellationToken);
        var reading = client.Unordered.ExistsAsync(path, false, cancellationToken);
        await Task.WhenAll(syncing, reading).ConfigureAwait(false);
        var stat = await reading.ConfigureAwait(false);
        var isOwn = createdZxid is null ? stat?.EphemeralOwner == client.SessionId : stat?.CreatedZxid == createdZxid;
        return isOwn ? stat : null;
    }
}
