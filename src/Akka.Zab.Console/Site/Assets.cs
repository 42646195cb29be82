using System.Collections.Concurrent;
using System.IO.Compression;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Pages.Site;

/// <summary>Serves the embedded style sheets and scripts. An ETag lets browsers cache them until they change.</summary>
internal static class Assets
{
    private static readonly ConcurrentDictionary<string, Asset> _assets = new(StringComparer.Ordinal);

    private sealed record Asset(byte[] Packed, string Tag, string Type);

    public static async Task AnswerAsync(HttpContext http)
    {
        var (request, response) = (http.Request, http.Response);
        if (Find($"{request.RouteValues["name"]}") is not { } asset)
        {
            response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }
        response.Headers.CacheControl = "no-cache";
        response.Headers.ETag = asset.Tag;
        if (request.Headers.IfNoneMatch == asset.Tag)
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return;
        }
        // Every browser that Blazor supports accepts gzip.
        response.Headers.ContentEncoding = "gzip";
        response.ContentType = asset.Type;
        response.ContentLength = asset.Packed.Length;
        if (!HttpMethods.IsHead(request.Method)) await response.Body.WriteAsync(asset.Packed, http.RequestAborted).ConfigureAwait(false);
    }

    /// <summary>Missing names are not cached, so that requests cannot grow the cache without bound.</summary>
    private static Asset? Find(string name) =>
        _assets.TryGetValue(name, out var cached) ? cached : Load(name) is { } loaded ? _assets.GetOrAdd(name, loaded) : null;

    private static Asset? Load(string name)
    {
        using var resource = typeof(Assets).Assembly.GetManifestResourceStream(name);
        if (resource is null) return null;
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest)) resource.CopyTo(gzip);
        var bytes = packed.ToArray();
        var type = name.EndsWith(".css", StringComparison.Ordinal) ? "text/css; charset=utf-8"
            : name.EndsWith(".js", StringComparison.Ordinal) ? "text/javascript; charset=utf-8" : "image/svg+xml";
        return new Asset(bytes, $"\"{Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 12))}\"", type);
    }
}
