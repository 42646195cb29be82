using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Commands;

/// <summary>The HTTP handlers of the routes under <c>/commands</c>, except the snapshot download.</summary>
internal sealed class CommandEndpoints(PortContext context)
{
    public static Task ListAsync(HttpContext http) => http.WriteAsync(
        StatusCodes.Status200OK, "text/html; charset=utf-8",
        string.Concat(AdminCommands.Names.Select(static name => $"<a href=\"/commands/{name}\">{name}</a><br/>\n")));

    public static Task UnknownAsync(HttpContext http) => AdminCommands.Unknown($"{http.Request.RouteValues["name"]}").WriteAsync(http);

    /// <summary>Always refuses: a restore would undo writes that other servers and clients have already seen.</summary>
    public static Task RestoreAsync(HttpContext http) => CommandAnswer.Of(
        StatusCodes.Status503ServiceUnavailable, "restore",
        "A running server cannot be restored. Stop all servers, move their data folders away, restore the snapshot "
        + "into one of them (zab restore SNAPSHOT --config FILE), and start them all.").WriteAsync(http);

    public async Task RunAsync(HttpContext http, AdminCommand command)
    {
        var answer = await AdminCommands.RunAsync(command, name => http.Request.Query[name], context.Port.Clients, context.Metrics).ConfigureAwait(false);
        await answer.WriteAsync(http).ConfigureAwait(false);
    }

    public async Task ShedAsync(HttpContext http)
    {
        using var reader = new StreamReader(http.Request.Body);
        var body = await reader.ReadToEndAsync(http.RequestAborted).ConfigureAwait(false);
        await AdminCommands.Shed(body, context.Port.Clients).WriteAsync(http).ConfigureAwait(false);
    }
}
