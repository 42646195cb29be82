namespace Akka.Zab.Client.Recipes;

/// <summary>The attempts of one update of a znode. The caller has an <see cref="UpdateTurn"/>.</summary>
internal sealed class CompareAndSet(ZabClient zab, string path, CancellationToken cancellationToken)
{
    private readonly LastingZnode _znode = new(zab, path);
    private Stat? _created;
    private int _conflicts;

    /// <summary>Reads the znode; null if it is missing.</summary>
    public async Task<DataReply?> ReadAsync() =>
        await zab.TryReadAsync<DataReply>(new GetData(path), cancellationToken).ConfigureAwait(false);

    /// <summary>Reads the znode, and creates it first if it is missing.</summary>
    public async Task<DataReply> ReadOrCreateAsync()
    {
        while (true)
        {
            if (await ReadAsync().ConfigureAwait(false) is { } present) return present;
            _created = await _znode.CreateAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sets the data if the znode still has a stat's version. Null if nothing was written.</summary>
    /// <exception cref="ConnectionLossException">The outcome is unknown.</exception>
    public async Task<Stat?> TrySetAsync(byte[] data, Stat stat)
    {
        try
        {
            var setting = stat.Version == 0 && stat.CreatedZxid != _created?.CreatedZxid
                ? _znode.SetFirstAsync(data, cancellationToken)
                : zab.SetDataAsync(path, data, stat.Version, cancellationToken);
            return await setting.ConfigureAwait(false);
        }
        catch (ZabException e) when (e.Error is ZabError.BadVersion or ZabError.NoNode)
        {
            await PauseAfterConflictAsync().ConfigureAwait(false);
        }
        catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
        {
            await zab.SyncAsync(cancellationToken).ConfigureAwait(false);
            if ((await ReadAsync().ConfigureAwait(false))?.Stat.Version != stat.Version) throw;
        }
        return null;
    }

    /// <summary>Waits until the next attempt may read.</summary>
    public async Task PauseAfterConflictAsync()
    {
        var pause = UpdatePacing.PauseAfter(++_conflicts, zab.Random.NextDouble());
        await Task.Delay(pause, zab.Session.Time, cancellationToken).ConfigureAwait(false);
        // The connected server may not have the rival's write yet.
        await zab.SyncAsync(cancellationToken).ConfigureAwait(false);
    }
}
