using System.Collections.Concurrent;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// A session's view of the items and claims of a <see cref="ZabQueue"/>, for one take at a time. The index of a long
/// queue is kept between takes, so that they need no listing.
/// </summary>
internal sealed class QueueIndex : IDisposable
{
    /// <summary>Listing a queue this short costs less than sending every change to every consumer.</summary>
    public const int ShortQueue = 16;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, QueueIndex> _idle;
    private readonly ChildWatch _items;
    private readonly ChildWatch _claims;
    private readonly ITimer _idleTimer;

    private QueueIndex(ZabClient zab, string items, string claims)
    {
        (_idle, _items, _claims) = (IdleOf(zab), new ChildWatch(zab, items), new ChildWatch(zab, claims));
        // A take keeps the session through an outage; an idle index must not.
        _items.Listener.AllowExpiry();
        _claims.Listener.AllowExpiry();
        _idleTimer = ClientThreads.CreateTimer(zab.Session.Time, () =>
        {
            if (_idle.TryRemove(KeyValuePair.Create(items, this))) Dispose();
        });
    }

    /// <summary>The unclaimed items as of the last refresh.</summary>
    public QueueOrder Order { get; } = new();

    /// <summary>True if the parent of the items or of the claims did not exist at the last refresh.</summary>
    public bool IsMissing => _items.IsMissing || _claims.IsMissing;

    /// <summary>Takes the session's idle index, or creates one. Return or dispose it afterwards.</summary>
    public static QueueIndex Rent(ZabClient zab, string items, string claims) =>
        IdleOf(zab).TryRemove(items, out var index) ? index : new QueueIndex(zab, items, claims);

    /// <summary>Keeps the index for the next take if the queue is long, and disposes it otherwise.</summary>
    public void Return()
    {
        _idleTimer.Change(IdleTimeout, Timeout.InfiniteTimeSpan);
        if (_items.Names.Count <= ShortQueue || !_idle.TryAdd(_items.Listener.Path, this)) Dispose();
    }

    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var changed = await Task.WhenAll(_claims.ReadAsync(cancellationToken), _items.ReadAsync(cancellationToken))
            .ConfigureAwait(false);
        foreach (var name in changed.SelectMany(static names => names))
            Order.Set(name, _items.Names.Contains(name) && !_claims.Names.Contains(name));
    }

    /// <summary>Makes the next refresh list the queue.</summary>
    public void Invalidate()
    {
        _items.Invalidate();
        _claims.Invalidate();
    }

    /// <summary>Waits until an item or a claim may have changed.</summary>
    public Task WaitAsync(CancellationToken cancellationToken) =>
        WatchListener.EitherAsync(_items.Listener, _claims.Listener, cancellationToken);

    public void Dispose()
    {
        _idleTimer.Dispose();
        _items.Dispose();
        _claims.Dispose();
    }

    private static ConcurrentDictionary<string, QueueIndex> IdleOf(ZabClient zab) =>
        zab.Session.Shared<ConcurrentDictionary<string, QueueIndex>>();
}
