using Akka.Zab.Admin.Security;
using Akka.Zab.Admin.Transfers;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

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
        var caller = CallerIdentity.Of(http.User);
        var answer = await AdminCommands.RunAsync(command, name => http.Request.Query[name], context, caller).ConfigureAwait(false);
        if (command.Policy == Policies.Operate) context.Security.Action(caller, command.Name, answer.Status == StatusCodes.Status200OK);
        await answer.WriteAsync(http).ConfigureAwait(false);
    }

    public async Task ShedAsync(HttpContext http)
    {
        var uploads = http.RequestServices.GetRequiredService<UploadBudget>();
        using var reader = new StreamReader(await uploads.ReadAsync(http, http.RequestAborted).ConfigureAwait(false));
        var body = await reader.ReadToEndAsync(http.RequestAborted).ConfigureAwait(false);
        var answer = AdminCommands.Shed(body, context.Port.Clients);
        var share = answer.Json["percentage_requested"] is { } percentage ? $" {percentage}%" : "";
        context.Security.Action(CallerIdentity.Of(http.User), $"shed_connections{share}", answer.Status == StatusCodes.Status200OK);
        await answer.WriteAsync(http).ConfigureAwait(false);
    }
}
