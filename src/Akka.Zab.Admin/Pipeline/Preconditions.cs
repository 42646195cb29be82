using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Akka.Zab.Admin.Pipeline;

/// <summary>Refuses HTTP's conditional headers, so that a request that was meant to be conditional never runs unconditionally.</summary>
internal static class Preconditions
{
    // Caches add the other headers to reads, and a full response is a correct answer to them.
    static readonly string[] _ofReads = [HeaderNames.IfMatch, HeaderNames.IfUnmodifiedSince];
    static readonly string[] _ofWrites = [.. _ofReads, HeaderNames.IfNoneMatch, HeaderNames.IfModifiedSince, HeaderNames.IfRange];

    public static Task InvokeAsync(HttpContext http, RequestDelegate next) => Unsupported(http.Request) is { } header
        ? http.WriteTextAsync(
            StatusCodes.Status400BadRequest,
            $"The header {header} is not supported, so the request was not executed. For a conditional PUT or DELETE of a znode, use ?version=N.")
        : next(http);

    static string? Unsupported(HttpRequest request) => request.Headers.IfNoneMatch.Contains("*")
        ? HeaderNames.IfNoneMatch
        : Array.Find(HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method) ? _ofReads : _ofWrites, request.Headers.ContainsKey);
}
