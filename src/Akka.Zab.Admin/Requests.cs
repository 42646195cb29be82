using System.Net;
using System.Text;
using System.Text.Json;
using Akka.Event;
using Akka.Zab.Admin.Commands;
using Akka.Zab.Admin.Guards;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.ZooKeeper;
using Akka.Zab.ZooKeeper.Connections;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin;

/// <summary>Answers every request: first whether it is answered at all, then by its path.</summary>
internal sealed class Requests(
    Zab member, ZooKeeperPort port, Figures figures, ZnodeRequests znodes, Func<IPages?> pages, Access access, ILoggingAdapter log)
{
    const string Json = "application/json; charset=utf-8", Text = "text/plain; charset=utf-8";
    const string Realm = "Basic realm=\"zab\", charset=\"UTF-8\"";

    // It would have to take back what the other servers and the clients have seen.
    const string NoRestore = "A running server cannot be restored. Stop all servers, empty their data folders, restore the snapshot "
        + "into one of them (zab restore SNAPSHOT --config FILE), and start them all.";

    static readonly JsonSerializerOptions _indented = new() { WriteIndented = true };

    readonly AdminSettings _settings = member.Settings.Admin!;
    readonly RequestRate _rate = new(member.Settings.Admin!.MaxRequestsPerSecond, TimeProvider.System);
    readonly Login _login = new(member.Settings);
    readonly SnapshotCommand _snapshot = new(member, member.Settings.Admin.SnapshotInterval, TimeProvider.System);
    readonly SiteGuard _sites = new([.. member.Settings.Admin.Names, member.Settings.Admin.Host, Dns.GetHostName()]);

    /// <summary>Answers one.</summary>
    public async Task AnswerAsync(HttpContext http)
    {
        try
        {
            await RouteAsync(http).ConfigureAwait(false);
        }
        catch (BadHttpRequestException refused)
        {
            await SayAsync(http, refused.StatusCode, refused.Message).ConfigureAwait(false);
        }
        catch (Exception e) when (!http.RequestAborted.IsCancellationRequested && !http.Response.HasStarted)
        {
            log.Error(e, "{0} {1} could not be answered", http.Request.Method, http.Request.Path);
            await SayAsync(http, StatusCodes.Status500InternalServerError, "This server could not answer; its log says why.").ConfigureAwait(false);
        }
    }

    async Task RouteAsync(HttpContext http)
    {
        var (request, response) = (http.Request, http.Response);
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        if (!_rate.Admits(http.Connection.RemoteIpAddress ?? IPAddress.None))
        {
            response.Headers.RetryAfter = "1";
            await SayAsync(http, StatusCodes.Status429TooManyRequests, $"Too many requests: one address may make {_settings.MaxRequestsPerSecond} a second (akka.zab.admin.max-requests-per-second).").ConfigureAwait(false);
            return;
        }
        var path = (request.Path.Value ?? "/").TrimEnd('/');
        // Whoever would restore a snapshot is not told to send a smaller one.
        var restores = path is "/commands/restore" or "/commands/rest";
        if (request.ContentLength > _settings.MaxRequestBytes && !restores)
        {
            await SayAsync(http, StatusCodes.Status413PayloadTooLarge, $"The request is too long: it may have {_settings.MaxRequestBytes} bytes (akka.zab.admin.max-request).").ConfigureAwait(false);
            return;
        }
        switch (path)
        {
            case "/health/live":
                await LiveAsync(http).ConfigureAwait(false);
                return;
            case "/health/ready":
                await ReadyAsync(http).ConfigureAwait(false);
                return;
        }
        var remote = new IPEndPoint(http.Connection.RemoteIpAddress ?? IPAddress.None, http.Connection.RemotePort);
        var caller = _login.Of($"{ListenAddresses.Plain(remote)}", http.Connection.ClientCertificate, request.Headers.Authorization);
        if (Refuses(http, caller) is var (status, why))
        {
            if (status == StatusCodes.Status401Unauthorized) response.Headers.WWWAuthenticate = Realm;
            await SayAsync(http, status, why).ConfigureAwait(false);
            return;
        }
        if (path == ZnodeRequests.Path || path.StartsWith(ZnodeRequests.Path + "/", StringComparison.Ordinal))
        {
            await znodes.AnswerAsync(http, caller).ConfigureAwait(false);
            return;
        }
        if (pages() is { } found && found.Has(path))
        {
            await found.AnswerAsync(http, caller).ConfigureAwait(false);
            return;
        }
        if (path is "/commands/shed_connections" or "/commands/shed")
        {
            await ShedAsync(http, caller).ConfigureAwait(false);
            return;
        }
        if (restores)
        {
            await WriteAsync(http, CommandAnswer.Of(StatusCodes.Status503ServiceUnavailable, "restore", NoRestore)).ConfigureAwait(false);
            return;
        }
        if (!HttpMethods.IsGet(request.Method) && !HttpMethods.IsHead(request.Method))
        {
            response.Headers.Allow = "GET, HEAD";
            await SayAsync(http, StatusCodes.Status405MethodNotAllowed, "This path only takes GET.").ConfigureAwait(false);
            return;
        }
        switch (path)
        {
            case "/commands/snapshot" or "/commands/snap":
                await SnapshotAsync(http, caller).ConfigureAwait(false);
                break;
            case "/metrics":
                await WriteAsync(http, Figures.ContentType, figures.Write()).ConfigureAwait(false);
                break;
            case "/commands":
                await WriteAsync(http, "text/html; charset=utf-8", string.Concat(AdminCommands.Names.Select(
                    static name => $"<a href=\"/commands/{name}\">{name}</a><br/>\n"))).ConfigureAwait(false);
                break;
            case var _ when path.StartsWith("/commands/", StringComparison.Ordinal):
                var answer = await AdminCommands.RunAsync(path["/commands/".Length..], name => request.Query[name], port.Figures, figures).ConfigureAwait(false);
                await WriteAsync(http, answer).ConfigureAwait(false);
                break;
            default:
                await SayAsync(http, StatusCodes.Status404NotFound, "There is no such page. There are /health/live, /health/ready, /metrics, /commands and /znodes.").ConfigureAwait(false);
                break;
        }
    }

    async Task SnapshotAsync(HttpContext http, Caller caller)
    {
        if (await _snapshot.AnswerAsync(http, caller).ConfigureAwait(false) is not var (status, error)) return;
        if (status == StatusCodes.Status401Unauthorized) http.Response.Headers.WWWAuthenticate = Realm;
        await WriteAsync(http, CommandAnswer.Of(status, "snapshot", error.Length > 0 ? error : null)).ConfigureAwait(false);
    }

    /// <summary>This takes something from clients, so not everybody on this machine may ask for it.</summary>
    async Task ShedAsync(HttpContext http, Caller caller)
    {
        if (!HttpMethods.IsPost(http.Request.Method))
        {
            http.Response.Headers.Allow = "POST";
            await SayAsync(http, StatusCodes.Status405MethodNotAllowed, "This path only takes POST.").ConfigureAwait(false);
        }
        else if (!caller.IsKnown)
        {
            var hasShownNothing = caller is { Credentials: null, Certificate: null };
            if (hasShownNothing) http.Response.Headers.WWWAuthenticate = Realm;
            await SayAsync(http, hasShownNothing ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden, "Log in as the superuser or as one of akka.zab.admin.users, or show a client certificate.").ConfigureAwait(false);
        }
        else
        {
            using var body = new StreamReader(http.Request.Body);
            var asked = await body.ReadToEndAsync(http.RequestAborted).ConfigureAwait(false);
            await WriteAsync(http, AdminCommands.Shed(asked, port.Figures)).ConfigureAwait(false);
        }
    }

    /// <summary>Whether this process does what it should; it may have no leader.</summary>
    Task LiveAsync(HttpContext http) => member.WhenStopped.IsCompleted
        ? SayAsync(http, StatusCodes.Status503ServiceUnavailable, "This server has stopped.")
        : SayAsync(http, StatusCodes.Status200OK, "This server runs.");

    Task ReadyAsync(HttpContext http) => !member.WhenStopped.IsCompleted && member.WhenServingAsync().IsCompletedSuccessfully
        ? SayAsync(http, StatusCodes.Status200OK, "This server serves clients.")
        : SayAsync(http, StatusCodes.Status503ServiceUnavailable, "This server does not serve clients: it has no leader.");

    (int Status, string Why)? Refuses(HttpContext http, Caller caller)
    {
        var request = http.Request;
        var site = new RequestSite(request.Scheme, request.Host.Value ?? "", request.Headers.Origin.ToString(), request.Headers["Sec-Fetch-Site"].ToString())
        {
            IsVisit = HttpMethods.IsGet(request.Method) && request.Headers["Sec-Fetch-Mode"] == "navigate"
                && request.Headers["Sec-Fetch-Dest"] == "document" && pages()?.Has((request.Path.Value ?? "").TrimEnd('/')) == true,
        };
        if (_sites.Refuses(site) is { } foreign) return (StatusCodes.Status403Forbidden, foreign);
        if (access == Access.Nobody)
            return (StatusCodes.Status403Forbidden, "This port is open to other machines and has no TLS, so only /health is answered. Give the server a certificate, or set akka.zab.admin.host to localhost.");
        if (access == Access.Everybody) return null;
        return caller.IsKnown ? null : (StatusCodes.Status401Unauthorized, "Log in as the superuser or as one of akka.zab.admin.users, or show a client certificate.");
    }

    static Task SayAsync(HttpContext http, int status, string sentence)
    {
        http.Response.StatusCode = status;
        return WriteAsync(http, Text, sentence + "\n");
    }

    static Task WriteAsync(HttpContext http, CommandAnswer answer)
    {
        http.Response.StatusCode = answer.Status;
        return WriteAsync(http, Json, answer.Json.ToJsonString(_indented));
    }

    static async Task WriteAsync(HttpContext http, string type, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        http.Response.ContentType = type;
        http.Response.ContentLength = bytes.Length;
        if (!HttpMethods.IsHead(http.Request.Method)) await http.Response.Body.WriteAsync(bytes, http.RequestAborted).ConfigureAwait(false);
    }
}
