using Akka.Zab.Admin;
using Akka.Zab.Admin.Security;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;

namespace Akka.Zab.Pages.Site;

/// <summary>Starts and ends a browser's password login, which uses HTTP Basic authentication.</summary>
internal static class LoginEndpoints
{
    // The page is self-contained, because the console's assets need a login. Browsers have no API to forget a Basic password, so
    // the script replaces it by logging in with a placeholder.
    private const string LoggedOut = $$"""
        <!DOCTYPE html>
        <html lang="en">
        <meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <link rel="icon" href="data:,"><title>Logged out · Akka.Zab</title>
        <body style="font:14px system-ui;text-align:center;margin-top:20vh;background:Canvas">
        <h1>You are logged out</h1>
        <p><a href="/login">Log in</a></p>
        <script>
        new BroadcastChannel('logout').postMessage('');
        const request = new XMLHttpRequest();
        request.open('GET', '/logout?forget', true, '{{CallerResolver.Placeholder}}', '{{CallerResolver.Placeholder}}');
        request.onload = () => document.body.dataset.forgotten = request.status === 204;
        request.send();
        </script>
        </body>
        </html>
        """;

    /// <summary>Makes the browser ask for a password even on a port that needs none, because ACLs may require one.</summary>
    public static Task LogInAsync(HttpContext http)
    {
        if (LogoutCookie.IsSet(http)) LogoutCookie.Delete(http);
        if (CallerIdentity.Of(http.User).Credentials is null) return http.ChallengeAsync();
        // Request.Path has lost a trailing slash, against which the browser resolves the address.
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var root = target.Split('?')[0].EndsWith('/') ? "../" : "./";
        http.Response.Redirect(root + PageOf(http.Request.Headers.Referer));
        return Task.CompletedTask;
    }

    /// <summary>
    /// Returns the page whose link led to the login, or else the first page. The address is relative and takes only the
    /// query from the header, so it stays within the console, also below a proxy's path prefix.
    /// </summary>
    private static string PageOf(string? referer) =>
        Uri.TryCreate(referer, UriKind.Absolute, out var from)
        && from.AbsolutePath.Split('/')[^1] is ("tree" or "sessions" or "locks" or "history") and var page
            ? $"{page}{QueryString.Create(QueryHelpers.ParseQuery(from.Query))}"
            : "";

    public static Task LogOutAsync(HttpContext http)
    {
        if (http.Request.QueryString.Value == "?forget") return AcceptPlaceholderAsync(http);
        LogoutCookie.Set(http);
        return http.WriteAsync(StatusCodes.Status200OK, "text/html; charset=utf-8", LoggedOut);
    }

    private static Task AcceptPlaceholderAsync(HttpContext http)
    {
        if (!CallerResolver.IsPlaceholder(http.Request.Headers.Authorization)) return http.ChallengeAsync();
        http.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }
}
