using Microsoft.AspNetCore.Routing;

namespace Akka.Zab.Admin;

/// <summary>Web pages that another assembly adds to the HTTP port. Their requests pass the same middleware as all others.</summary>
internal interface IPages : IAsyncDisposable
{
    /// <summary>Maps the routes. Each must name a policy, or it is denied.</summary>
    void Map(IEndpointRouteBuilder routes);
}
