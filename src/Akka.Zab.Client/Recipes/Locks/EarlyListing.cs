namespace Akka.Zab.Client.Recipes;

/// <summary>The listing that a waiter sends directly behind its create, so a free lock takes one round trip.</summary>
internal sealed class EarlyListing(QueueCache cache, Deadline deadline)
{
    private Task<QueueListing?>? _listing;

    /// <summary>True if the timeout had passed when the listing was sent.</summary>
    public bool WasExpired { get; private set; }

    public void Send() => (WasExpired, _listing) = (deadline.IsExpired, cache.ListIfUnsharedAsync());

    /// <summary>Returns the listing once, and only if it has the node. A repeated create may follow it.</summary>
    public async Task<QueueListing?> TakeAsync(WaitNode mine) =>
        Interlocked.Exchange(ref _listing, null) is { } sent
        && await sent.WaitAsync(deadline.Token).ConfigureAwait(false) is { } listing && listing.Has(mine)
            ? listing
            : null;
}
