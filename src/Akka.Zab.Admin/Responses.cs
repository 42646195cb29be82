using System.Text;
using Akka.Zab.Admin.Transfers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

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

    public static Task WriteAsync(this HttpContext http, int status, string contentType, byte[] body) =>
        http.WriteHeaders(status, contentType, body.Length)
            ? WriteBodyAsync(http, [body], body, body.Length)
            : Task.CompletedTask;

    public static Task WriteAsync(this HttpContext http, int status, string contentType, PieceBuffer body) =>
        http.WriteHeaders(status, contentType, body.Length)
            ? WriteBodyAsync(http, body.Pieces, body, body.Capacity)
            : Task.CompletedTask;

    /// <summary>Sets the status and the headers of a body. Returns true if the body is to be sent.</summary>
    public static bool WriteHeaders(this HttpContext http, int status, string contentType, long length)
    {
        http.Response.StatusCode = status;
        if (status == StatusCodes.Status304NotModified) return false;
        http.Response.ContentType = contentType;
        http.Response.ContentLength = length;
        return !HttpMethods.IsHead(http.Request.Method);
    }

    /// <inheritdoc cref="ResponseBudget.Open"/>
    public static Stream OpenBody(this HttpContext http, object content, long bytes) =>
        http.RequestServices.GetRequiredService<ResponseBudget>().Open(http, content, bytes);

    private static async Task WriteBodyAsync(
        HttpContext http, IEnumerable<ReadOnlyMemory<byte>> pieces, object content, long bytes)
    {
        using var large = http.Response.ContentLength > Download.PieceBytes ? http.OpenBody(content, bytes) : null;
        foreach (var piece in pieces)
            await (large ?? http.Response.Body).WriteAsync(piece, http.RequestAborted).ConfigureAwait(false);
    }
}
