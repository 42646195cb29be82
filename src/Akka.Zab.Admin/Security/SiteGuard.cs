using System.Net;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Security;

/// <summary>The parts of a request that say which web site it comes from.</summary>
/// <param name="Scheme">http or https.</param>
/// <param name="Host">The Host header, with its port.</param>
/// <param name="Origin">The Origin header; empty if there is none.</param>
/// <param name="FetchSite">The Sec-Fetch-Site header, which only browsers send; empty if there is none.</param>
internal readonly record struct RequestSite(string Scheme, string Host, string Origin, string FetchSite)
{
    /// <summary>True if the user followed a link to a <see cref="LinkTarget"/>. The linking site cannot read the response.</summary>
    public bool IsVisit { get; init; }
}

/// <summary>Marks an endpoint that a link on another site may open as a top-level page. A GET of it must change nothing.</summary>
internal sealed class LinkTarget;

/// <summary>Refuses requests that another web site makes through a user's browser: cross-site requests and DNS rebinding.</summary>
/// <param name="names">This server's host names.</param>
internal sealed class SiteGuard(IEnumerable<string> names)
{
    readonly HashSet<string> _names = new([.. names, "localhost"], StringComparer.OrdinalIgnoreCase);

    /// <summary>The middleware. Anonymous endpoints are exempt, so that health probes may use any host name.</summary>
    public Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        var (request, metadata) = (http.Request, http.GetEndpoint()?.Metadata ?? EndpointMetadataCollection.Empty);
        if (metadata.GetMetadata<IAllowAnonymous>() is not null) return next(http);
        var site = new RequestSite(request.Scheme, request.Host.Value ?? "", request.Headers.Origin.ToString(), request.Headers["Sec-Fetch-Site"].ToString())
        {
            IsVisit = HttpMethods.IsGet(request.Method) && request.Headers["Sec-Fetch-Mode"] == "navigate"
                && request.Headers["Sec-Fetch-Dest"] == "document" && metadata.GetMetadata<LinkTarget>() is not null,
        };
        return Refuses(site) is { } reason ? http.WriteTextAsync(StatusCodes.Status403Forbidden, reason) : next(http);
    }

    /// <summary>Returns the reason for refusing a request; null to allow it.</summary>
    public string? Refuses(in RequestSite site)
    {
        var host = NameOf(site.Host);
        // DNS rebinding cannot affect IP literals or HTTPS, so only plain-HTTP host names are checked.
        if (site.Scheme != "https" && !IPAddress.TryParse(host, out _) && !_names.Contains(host))
            return $"\"{host}\" is not a known name of this server. If it is one of its names, add it to akka.zab.admin.names.";
        if (site.FetchSite is not ("" or "same-origin" or "none") && !site.IsVisit)
            return "This request comes from a page of another site, and is refused.";
        if (site.Origin.Length > 0 && !site.Origin.Equals($"{site.Scheme}://{site.Host}", StringComparison.OrdinalIgnoreCase))
            return "This request comes from a page of another site, and is refused.";
        return null;
    }

    static string NameOf(string host)
    {
        var end = host.LastIndexOf(':');
        // An IPv6 address has its colons inside brackets.
        var name = end > host.IndexOf(']') ? host[..end] : host;
        return name is ['[', .. var address, ']'] ? address : name;
    }
}
