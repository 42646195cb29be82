namespace Akka.Zab.Client.Recipes;

/// <summary>Takes the items of a <see cref="ZabQueue"/> in one session.</summary>
internal sealed class QueueConsumer(ZabClient zab, string path, TimeProvider time)
{
    private const long MaxWaitMs = 24 * 60 * 60 * 1000;

    private readonly string _items = path + "/items";
    private readonly string _claims = path + "/claims";
    private readonly ZabClient _worker = zab.Persistent;
    private readonly ZabMutex _takers = new(zab.Persistent, path + "/takers");

    public async Task<QueueItem> TakeAsync(CancellationToken cancellation)
    {
        using var use = zab.Hub.Outage.Use();
        var taking = TakeInTurnAsync(cancellation);
        // A claim in flight cannot be cancelled, but a long outage must not keep a cancelled caller waiting for it.
        while (await zab.Hub.Outage.RaceAsync(taking).ConfigureAwait(false) is not null)
        {
            if (!cancellation.IsCancellationRequested) continue;
            ReturnAsync().Forget();
            throw new OperationCanceledException(cancellation);
        }
        return await taking.ConfigureAwait(false);

        async Task ReturnAsync() => await (await taking.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
    }

    private async Task<QueueItem> TakeInTurnAsync(CancellationToken cancellation)
    {
        // One taker at a time looks, so one is woken when something comes.
        var turn = await _takers.AcquireAsync(cancellation).ConfigureAwait(false);
        var index = QueueIndex.Rent(_worker, _items, _claims);
        try
        {
            var item = await TakeNextAsync(index, cancellation).ConfigureAwait(false);
            index.Return();
            return item;
        }
        catch
        {
            index.Dispose();
            throw;
        }
        finally
        {
            // During an outage the release must delay neither a cancellation nor an item that is already claimed.
            turn.DisposeAsync().AsTask().Forget();
        }
    }

    private async Task<QueueItem> TakeNextAsync(QueueIndex index, CancellationToken cancellation)
    {
        string? refused = null;
        while (true)
        {
            await index.RefreshAsync(cancellation).ConfigureAwait(false);
            var now = time.GetUtcNow().ToUnixTimeMilliseconds();
            if (index.IsMissing)
            {
                await _worker.CreatePathAsync(_items, CreateMode.Persistent, cancellation).ConfigureAwait(false);
                await _worker.CreatePathAsync(_claims, CreateMode.Persistent, cancellation).ConfigureAwait(false);
                index.Invalidate();
            }
            else if (index.Order.First(now) is { } name)
            {
                if (await ClaimAsync(name).ConfigureAwait(false) is { } item) return item;
                // The event that explains a refusal precedes it, unless an ACL hides that event.
                if (name == refused) index.Invalidate();
                refused = name;
            }
            else
            {
                await ChangeAsync(index, index.Order.NextDue - now, cancellation).ConfigureAwait(false);
            }
        }
    }

    private async Task<QueueItem?> ClaimAsync(string name)
    {
        var claim = Paths.Child(_claims, name);
        var unsure = false; // whether it is ours although nobody said so
        while (true)
        {
            try
            {
                // Only if it is still there: its taker may have acknowledged it since the list was read.
                await _worker.MultiAsync([
                    new Check(Paths.Child(_items, name)), new Create(claim, [], zab.DefaultAcl, CreateMode.Ephemeral)])
                    .ConfigureAwait(false);
                return await ReadAsync(name, claim).ConfigureAwait(false);
            }
            catch (ZabException e) when (e.Error is ZabError.NoNode or ZabError.NodeExists)
            {
                var owner = await _worker.ExistsAsync(claim).ConfigureAwait(false);
                return unsure && e.Error == ZabError.NodeExists && owner?.EphemeralOwner == zab.SessionId
                    ? await ReadAsync(name, claim).ConfigureAwait(false)
                    : null;
            }
            catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
            {
                unsure = true;
                await _worker.SyncAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task<QueueItem> ReadAsync(string name, string claim)
    {
        var item = Paths.Child(_items, name);
        var stat = await _worker.ExistsAsync(claim).ConfigureAwait(false)
            ?? throw ZabException.For(ZabError.NoNode, claim);
        var own = new OwnedZnode(_worker, claim, stat.CreatedZxid);
        DataReply data;
        try
        {
            data = await _worker.GetDataAsync(item).ConfigureAwait(false);
        }
        catch (ZabException)
        {
            // The claim would keep the item from all consumers for as long as the session lives.
            own.DeleteAsync().Forget();
            throw;
        }
        await own.ConfirmAsync(CancellationToken.None).ConfigureAwait(false);
        return new QueueItem(zab, item, claim, data.Data ?? [], stat.CreatedZxid);
    }

    private async Task ChangeAsync(QueueIndex index, long? untilDue, CancellationToken cancellation)
    {
        // A timer cannot be set for months; to look again each day costs nothing.
        var wait = untilDue is { } ms ? TimeSpan.FromMilliseconds(Math.Min(ms, MaxWaitMs)) : Timeout.InfiniteTimeSpan;
        using var due = new CancellationTokenSource(wait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, due.Token);
        try
        {
            await index.WaitAsync(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // Something is due.
        }
    }
}
