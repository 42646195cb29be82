using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Akka.Zab.Admin.Pipeline;

/// <summary>Marks an endpoint that other traffic must not crowd out.</summary>
internal sealed class HealthProbe
{
    public static bool Is(HttpContext http) => http.GetEndpoint()?.Metadata.GetMetadata<HealthProbe>() is not null;
}

/// <summary>
/// Bounds connections and concurrent requests. Kestrel's limit refuses the newest connection, which may be a health probe. This one
/// closes the connection that has been idle longest; there always is one, because fewer requests than connections are allowed.
/// </summary>
internal sealed class PortCapacity(int maxRequests = 1000, int maxConnections = 1250)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<ConnectionContext> _idle = [], _busy = [];

    /// <summary>The requests in flight. Each counts until its handler returns, after the response.</summary>
    public int Requests
    {
        get { lock (_lock) return _busy.Count; }
    }

    /// <summary>The connection middleware. It runs before TLS, so that unfinished handshakes count as idle.</summary>
    public async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var node = new LinkedListNode<ConnectionContext>(connection);
        connection.Features.Set(node);
        ConnectionContext? evicted = null;
        lock (_lock)
        {
            if (_idle.Count + _busy.Count >= maxConnections)
            {
                evicted = _idle.First!.Value;
                _idle.RemoveFirst();
            }
            _idle.AddLast(node);
        }
        try
        {
            evicted?.Abort();
            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock) node.List?.Remove(node);
        }
    }

    /// <summary>The request middleware. It runs after authorization, so that refused callers hold no capacity.</summary>
    public async Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        var node = http.Features.GetRequiredFeature<LinkedListNode<ConnectionContext>>();
        var isProbe = HealthProbe.Is(http);
        bool hasRoom;
        lock (_lock)
        {
            hasRoom = _busy.Count < maxRequests;
            Move(node, hasRoom ? _busy : _idle);
        }
        try
        {
            await (hasRoom || isProbe ? next(http) : RefuseAsync(http)).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock) Move(node, _idle);
        }
    }

    private Task RefuseAsync(HttpContext http)
    {
        http.Response.Headers.RetryAfter = "1";
        return http.WriteTextAsync(StatusCodes.Status429TooManyRequests, $"Too many requests: the port serves {maxRequests} at a time.");
    }

    private static void Move(LinkedListNode<ConnectionContext> node, LinkedList<ConnectionContext> to)
    {
        // An evicted connection is in neither list.
        if (node.List is not { } from) return;
        from.Remove(node);
        to.AddLast(node);
    }
}
