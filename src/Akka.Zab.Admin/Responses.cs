using System.Text;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin;

/// <summary>Writes complete responses, with a Content-Length and without a body for HEAD or 304.</summary>
internal static class Responses
{
    public const string Json = "application/json; charset=utf-8";

    /// <summary>Writes one line of plain text.</summary>
    public static Task WriteTextAsync(this HttpContext http, int status, string message) =>
        http.WriteAsync(status, "text/plain; charset=utf-8", message + "\n");

    /// <summary>Writes 405 for a path that takes only other methods.</summary>
    public static Task WriteMethodNotAllowedAsync(this HttpContext http, params string[] allowed)
    {
        http.Response.Headers.Allow = string.Join(", ", allowed);
        return http.WriteTextAsync(StatusCodes.Status405MethodNotAllowed, $"This path only takes {allowed[0]}.");
    }

    public static Task WriteAsync(this HttpContext http, int status, string contentType, string body) =>
        http.WriteAsync(status, contentType, Encoding.UTF8.GetBytes(body));

    public static async Task WriteAsync(this HttpContext http, int status, string contentType, ReadOnlyMemory<byte> body)
    {
        http.Response.StatusCode = status;
        if (status == StatusCodes.Status304NotModified) return;
        http.Response.ContentType = contentType;
        http.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(http.Request.Method)) await http.Response.Body.WriteAsync(body, http.RequestAborted).ConfigureAwait(false);
    }
}
