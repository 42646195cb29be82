namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A znode whose state must last. If a lock below it has made it a container, a persistent child keeps the servers
/// from deleting it. Without a known type, or if the child is refused, the znode stays as it is.
/// </summary>
internal sealed class LastingZnode(ZabClient zab, string path)
{
    // Curator takes any child for a lock node. This name sorts after the sequence numbers, so it blocks none.
    public const string Keeper = "zab-keep";

    private Create CreateKeeper => new(Paths.Child(path, Keeper), [], zab.DefaultAcl);

    /// <summary>Creates the znode and its ancestors if missing. Returns its stat if this call has created it.</summary>
    public async Task<Stat?> CreateAsync(CancellationToken cancellationToken)
    {
        try
        {
            var options = new CreateOptions { Parents = MissingParents.Create };
            return (await zab.CreateAsync(path, [], options, cancellationToken).ConfigureAwait(false)).Stat;
        }
        catch (ZabException e) when (e.Error is ZabError.NodeExists or ZabError.NoAuth or ZabError.ConnectionLoss)
        {
            if (e.Error != ZabError.NodeExists)
                await zab.CreatePathAsync(path, CreateMode.Persistent, cancellationToken).ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>Creates the znode, or keeps the existing one.</summary>
    public async Task EnsureAsync(CancellationToken cancellationToken)
    {
        while (await CreateAsync(cancellationToken).ConfigureAwait(false) is null)
        {
            try
            {
                if (!await IsContainerAsync(null, cancellationToken).ConfigureAwait(false)) return;
                await zab.Ask<CreatedReply>(CreateKeeper, path, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (ZabException e) when (e.Error != ZabError.SessionExpired)
            {
                if (e.Error is not (ZabError.NoNode or ZabError.ConnectionLoss)) return;
            }
        }
    }

    /// <summary>Sets the data of version 0, and keeps the znode in the same transaction.</summary>
    public async Task<Stat> SetFirstAsync(byte[] data, CancellationToken cancellationToken)
    {
        if (await IsContainerAsync(0, cancellationToken).ConfigureAwait(false))
        {
            var both = new Multi([new SetData(path, data, 0), CreateKeeper]);
            var reply = await zab.CallAsync(both, cancellationToken).ConfigureAwait(false);
            if (reply is MultiReply { Error: ZabError.Ok, Results: [StatReply set, _] }) return set.Stat;
            // After any other error nothing was written, and the plain write reports it if it is not the child's.
            if (reply is ErrorReply { Error: ZabError.ConnectionLoss or ZabError.SessionExpired } unknown)
                throw unknown.ToException(path);
        }
        return await zab.SetDataAsync(path, data, 0, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Asks the history, because only it shows the type. False if that is unknown.</summary>
    /// <param name="version">The data version without which the answer is not needed; null for any.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="NoNodeException">The znode is gone.</exception>
    private async Task<bool> IsContainerAsync(int? version, CancellationToken cancellationToken)
    {
        var queries = zab.Session.Shared<QuerySlots>();
        await queries.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // A read is much cheaper than a query, and of many concurrent first writes only one succeeds.
            var stat = await zab.Unordered.ExistsAsync(path, false, cancellationToken).ConfigureAwait(false)
                ?? throw new NoNodeException(path);
            if (stat.Version != (version ?? stat.Version)) return false;
            var query = new HistoryQuery(HistoryQueryKind.Tree, path, [null], Depth: 0);
            return await HistoryStream.ReadAsync(zab.Unordered, query, cancellationToken)
                .FindAsync(static record => record is PastZnode { Mode: CreateMode.Container })
                .ConfigureAwait(false) is not null;
        }
        catch (ZabException e) when (e.Error is not (ZabError.NoNode or ZabError.SessionExpired))
        {
            return false;
        }
        finally
        {
            queries.Release();
        }
    }

    // A server runs this many history queries of a connection at once, and refuses a longer queue.
    private sealed class QuerySlots() : SemaphoreSlim(4);
}
