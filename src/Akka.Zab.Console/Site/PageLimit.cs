using Microsoft.AspNetCore.SignalR;

namespace Akka.Zab.Pages.Site;

/// <summary>
/// Limits the open pages, because the server holds the state of each. It counts their SignalR connections, since a page
/// that polls does not always have a request in flight.
/// </summary>
/// <param name="maxPages">The limit.</param>
internal sealed class PageLimit(int maxPages) : IHubFilter
{
    private int _open;

    /// <summary>Why no further page can be opened; null if one can.</summary>
    public string? Refusal => Volatile.Read(ref _open) < maxPages ? null
        : $"This server has reached its limit of {maxPages} open console pages. Close some, use another server's "
            + "console, or give this server more memory.";

    public Task OnConnectedAsync(HubLifetimeContext context, Func<HubLifetimeContext, Task> next)
    {
        // SignalR also reports the end of an aborted connection.
        if (Interlocked.Increment(ref _open) > maxPages) context.Context.Abort();
        return next(context);
    }

    public Task OnDisconnectedAsync(
        HubLifetimeContext context, Exception? exception, Func<HubLifetimeContext, Exception?, Task> next)
    {
        Interlocked.Decrement(ref _open);
        return next(context, exception);
    }
}
