using System.Globalization;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A work queue whose items are taken, processed and then acknowledged. An item is redelivered if its consumer dies.
/// Items are delivered by priority, then in arrival order, and not before their delay has passed.
/// </summary>
/// <remarks>
/// Scales to thousands of items, not millions: each item is a znode under one parent. Delivery is at least once: an
/// item is processed again if its consumer dies before acknowledging it. A new item wakes only one consumer.
/// </remarks>
/// <param name="zab">The client.</param>
/// <param name="path">A znode used only by this queue; created if missing.</param>
/// <param name="time">The clock for delays; null for the system clock.</param>
/// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
public sealed class ZabQueue(ZabClient zab, string path, TimeProvider? time = null)
{
    /// <summary>The default priority of an item.</summary>
    public const int DefaultPriority = 500;

    private const int MaxPriority = 999;
    private const long MaxWaitMs = 24 * 60 * 60 * 1000;

    private readonly string _items = Paths.Check(zab, path) + "/items";
    private readonly string _claims = path + "/claims";
    private readonly string _sent = path + "/sent";
    private readonly ZabClient _worker = zab.Persistent;
    private readonly ZabMutex _takers = new(zab.Persistent, path + "/takers");
    private readonly TimeProvider _time = time ?? TimeProvider.System;

    /// <summary>Adds an item exactly once, even across connection losses.</summary>
    /// <param name="data">The item; at most 1 MiB including the request's overhead.</param>
    /// <param name="priority">0 (delivered first) to 999.</param>
    /// <param name="delay">
    /// How long the item stays invisible, by the clocks of producer and consumer; zero for no delay.
    /// </param>
    /// <param name="cancellation">Cancels the wait; the item may still be added.</param>
    /// <exception cref="ArgumentOutOfRangeException">The priority is out of range.</exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended. If the request was in flight, the item may have been added.
    /// </exception>
    /// <exception cref="ZabMultiException">
    /// It was not added: the ACLs do not permit it (<see cref="ZabError.NoAuth"/>), or a hard quota would be exceeded
    /// (<see cref="ZabError.QuotaExceeded"/>).
    /// </exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to create the queue.</exception>
    public async Task EnqueueAsync(
        byte[] data, int priority = DefaultPriority, TimeSpan delay = default, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(data);
        ArgumentOutOfRangeException.ThrowIfNegative(priority);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(priority, MaxPriority);
        var due = delay > TimeSpan.Zero ? _time.GetUtcNow().ToUnixTimeMilliseconds() + (long)Math.Ceiling(delay.TotalMilliseconds) : 0;
        var id = Guid.NewGuid().ToString("N");
        // By itself the item would not tell, after a lost connection, that it was added: it may be done with by then.
        var receipt = Paths.Child(_sent, id);
        var name = string.Create(CultureInfo.InvariantCulture, $"{priority:D3}-{due:D15}-{id}-");
        cancellation.ThrowIfCancellationRequested();
        try
        {
            await AddAsync(Paths.Child(_items, name), data, receipt, cancellation).ConfigureAwait(false);
        }
        finally
        {
            // A cancelled or failed call may have created the receipt too. The session orders this after that write.
            new OwnedZnode(zab, receipt).DeleteAsync().Forget();
        }
    }

    private async Task AddAsync(string item, byte[] data, string receipt, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await zab.MultiAsync(
                    [
                        new Create(item, data, zab.DefaultAcl, CreateMode.PersistentSequential),
                        new Create(receipt, [], zab.DefaultAcl, CreateMode.Ephemeral),
                    ], cancellation).ConfigureAwait(false);
                return;
            }
            catch (ZabException e) when (e.Error == ZabError.NoNode)
            {
                await zab.CreatePathAsync(_items, CreateMode.Persistent, cancellation).ConfigureAwait(false);
                await zab.CreatePathAsync(_sent, CreateMode.Persistent, cancellation).ConfigureAwait(false);
            }
            catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
            {
                await zab.SyncAsync(cancellation).ConfigureAwait(false);
                if (await zab.Unordered.ExistsAsync(receipt, false, cancellation).ConfigureAwait(false) is not null)
                    return;
            }
        }
    }

    /// <summary>Waits for an item and takes it.</summary>
    /// <param name="cancellation">Cancels the wait; nothing is taken.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether it has taken an item.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is taken.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read or create the queue.</exception>
    /// <exception cref="ZabMultiException">
    /// The ACLs do not allow this client to take items (<see cref="ZabError.NoAuth"/>).
    /// </exception>
    public async Task<QueueItem> TakeAsync(CancellationToken cancellation = default)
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
            var now = _time.GetUtcNow().ToUnixTimeMilliseconds();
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

    /// <summary>Counts the items, including those taken but not yet acknowledged.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public async Task<int> CountAsync(CancellationToken cancellation = default) =>
        (await zab.TryReadAsync<ChildrenReply>(new GetChildren(_items), cancellation).ConfigureAwait(false))
            ?.Names.Count(QueueOrder.IsItem) ?? 0;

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
        using var due = new CancellationTokenSource(wait, _time);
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

/// <summary>An item taken from a queue. Disposing it without acknowledging it returns it to the queue.</summary>
public sealed class QueueItem : Hold
{
    private readonly ZabClient _zab;
    private readonly string _item;

    // A release must not free the claim's name between an acknowledgement's check and its deletion.
    private readonly SemaphoreSlim _settling = new(1);
    private volatile bool _isReleased;
    private bool _isDone;

    internal QueueItem(ZabClient zab, string item, string claim, byte[] data, long zxid)
        : base(zab, claim, zxid)
    {
        _zab = zab;
        _item = item;
        Data = data;
    }

    /// <summary>The item; do not change it.</summary>
    public byte[] Data { get; }

    // Whoever takes the item next has a claim of the same name; once it is acknowledged, there is none.
    private protected override async Task ReleaseAsync()
    {
        _isReleased = true;
        await _settling.WaitAsync().ConfigureAwait(false);
        _settling.Release();
        if (!_isDone) await new OwnedZnode(_zab, Path, FencingToken).DeleteAsync().ConfigureAwait(false);
    }

    /// <summary>Marks the item as processed, which deletes it.</summary>
    /// <remarks>Retried after a connection loss.</remarks>
    /// <exception cref="ZabMultiException">
    /// With <see cref="ZabError.NoNode"/>: the item was no longer held, and another consumer may be processing it.
    /// </exception>
    /// <exception cref="SessionExpiredException">
    /// The session has ended, and another consumer may be processing the item. If the request was in flight, it may
    /// have been acknowledged.
    /// </exception>
    public async Task AcknowledgeAsync()
    {
        await _settling.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_isReleased || _isDone || !await TryDeleteAsync().ConfigureAwait(false))
            {
                Reply[] results = [new ErrorReply(ZabError.NoNode), new ErrorReply(ZabError.RuntimeInconsistency)];
                throw new ZabMultiException(ZabError.NoNode, results, Path).Because(
                    "The item is no longer held: it was acknowledged or given back, or its claim was deleted.");
            }
            _isDone = true;
        }
        finally
        {
            _settling.Release();
        }
    }

    /// <summary>Deletes the item and its claim. Returns false if the claim is gone or is another consumer's.</summary>
    private async Task<bool> TryDeleteAsync()
    {
        var mayBeDeleted = false;
        while (await new OwnedZnode(_zab, Path, FencingToken).FindAsync(default).ConfigureAwait(false) is not null)
        {
            try
            {
                await _zab.MultiAsync([new Delete(Path), new Delete(_item)]).ConfigureAwait(false);
                return true;
            }
            catch (ZabException e) when (e.Error == ZabError.ConnectionLoss)
            {
                mayBeDeleted = true;
            }
            catch (ZabException e) when (e.Error == ZabError.NoNode && mayBeDeleted)
            {
                break;
            }
        }
        return mayBeDeleted && await _zab.Unordered.ExistsAsync(_item).ConfigureAwait(false) is null;
    }
}
