using System.Runtime.CompilerServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A work queue whose items are taken, processed and then acknowledged. An item is redelivered if its consumer dies.
/// Items are delivered by priority, then in arrival order, and not before their delay has passed.
/// </summary>
/// <remarks>
/// Scales to thousands of items, not millions: each item is a znode under one parent. Delivery is at least once: an
/// item is processed again if its consumer dies before acknowledging it. A new item wakes only one consumer,
/// and waiting consumers are served in turn. The order is that of the items which the consumer's server has applied.
/// </remarks>
public sealed class ZabQueue
{
    /// <summary>The default priority of an item.</summary>
    public const int DefaultPriority = 500;

    private const int MaxPriority = 999;

    private readonly SessionSource _source;
    private readonly string _path;
    private readonly string _items;
    private readonly QueueProducer _producer;
    private readonly TimeProvider _time;

    /// <summary>Creates a queue that ends with one session.</summary>
    /// <param name="zab">The client.</param>
    /// <param name="path">A znode used only by this queue; created if missing.</param>
    /// <param name="time">The clock for delays; null for the system clock.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabQueue(ZabClient zab, string path, TimeProvider? time = null)
        : this(new SessionSource(zab), path, time)
    {
    }

    /// <summary>Creates a queue that outlasts sessions, as <see cref="ZabSessions"/> describes.</summary>
    /// <remarks>Pass a <see cref="ZabSessions"/>, or a host's <c>IZabClientProvider.GetAsync</c>.</remarks>
    /// <inheritdoc cref="ZabQueue(ZabClient, string, TimeProvider?)"/>
    [OverloadResolutionPriority(-1)]
    public ZabQueue(Func<CancellationToken, ValueTask<ZabClient>> clients, string path, TimeProvider? time = null)
        : this(new SessionSource(clients), path, time)
    {
    }

    private ZabQueue(SessionSource source, string path, TimeProvider? time)
    {
        _source = source;
        _path = Paths.Check(path);
        (_items, _producer) = (path + "/items", new QueueProducer(path));
        _time = time ?? TimeProvider.System;
    }

    /// <summary>Adds an item exactly once, even across connection losses.</summary>
    /// <param name="data">The item; at most 1 MiB including the request's overhead.</param>
    /// <param name="priority">0 (delivered first) to 999.</param>
    /// <param name="delay">
    /// How long the item stays invisible, by the clocks of producer and consumer; zero for no delay.
    /// </param>
    /// <param name="cancellation">Cancels the wait; the item may still be added.</param>
    /// <remarks>
    /// Takes one transaction if this object adds its next item within 100 ms, and otherwise two. The items of calls
    /// that overlap can arrive in any order.
    /// </remarks>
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
        cancellation.ThrowIfCancellationRequested();
        var zab = await _source.GetAsync(cancellation).ConfigureAwait(false);
        await _producer.PutAsync(zab, priority, due, data, cancellation).ConfigureAwait(false);
    }

    /// <summary>Waits for an item and takes it.</summary>
    /// <param name="cancellation">Cancels the wait; nothing is taken.</param>
    /// <remarks>
    /// Survives a connection loss: after reconnecting, the client checks whether it has taken an item. With sessions,
    /// it also survives the deletion of the queue; with one client, that can throw <see cref="NoNodeException"/>.
    /// </remarks>
    /// <exception cref="SessionExpiredException">The session has ended; nothing is taken.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read or create the queue.</exception>
    /// <exception cref="ZabMultiException">
    /// The ACLs do not allow this client to take items (<see cref="ZabError.NoAuth"/>).
    /// </exception>
    public Task<QueueItem> TakeAsync(CancellationToken cancellation = default) => _source.WaitAsync(
        zab => new QueueConsumer(zab, _path, _time).TakeAsync(cancellation), cancellation, RetryScope.Deletion);

    /// <summary>Counts the items, including those taken but not yet acknowledged.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="SessionExpiredException">The session has ended.</exception>
    /// <exception cref="NoAuthException">The ACLs do not allow this client to read the znode.</exception>
    public async Task<int> CountAsync(CancellationToken cancellation = default) =>
        (await _source.RunAsync(
            zab => zab.TryReadAsync<ChildrenReply>(new GetChildren(_items), cancellation), cancellation)
            .ConfigureAwait(false))?.Names.Count(QueueOrder.IsItem) ?? 0;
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
        var claim = new OwnedZnode(_zab, Path, FencingToken);
        WriteRequest[] deletes = [new Delete(Path), new Delete(_item)];
        var outcome = await claim.TryWriteAsync(deletes).ConfigureAwait(false);
        if (outcome == ZabError.Ok) return true;
        var mayBeDeleted = outcome == ZabError.ConnectionLoss;
        while (await claim.FindAsync(default).ConfigureAwait(false) is not null)
        {
            try
            {
                await _zab.MultiAsync(deletes).ConfigureAwait(false);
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
