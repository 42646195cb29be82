using Akka.Event;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client.Dispatch;
using Akka.Zab.Pages.Ensemble;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Akka.Zab.Pages.Site;

/// <summary>
/// A server's console. Blazor is loaded only when the first page is opened, to keep startup fast. Until then the recorder takes
/// a sample every five seconds, so that the charts already have a history.
/// </summary>
internal sealed class ConsolePages : IPages
{
    private static readonly TimeSpan _longestTurn = TimeSpan.FromMilliseconds(250);

    private readonly SlowLane _lane = new("zab-pages");
    private readonly Recorder _recorder;
    private readonly Lazy<Task<PageServer>> _server;

    private ConsolePages(PortContext context, Recording recording)
    {
        if (BlazorScript.WarningFor(Environment.Version.Major) is { } warning) context.Log.Warning("{0}", warning);
        _recorder = new Recorder(context, recording: recording);
        _server = new Lazy<Task<PageServer>>(() => PageServer.StartAsync(context, _recorder));
    }

    /// <summary>Returns what opens the console for each actor system of one server, with the same recording.</summary>
    public static Func<PortContext, IPages> ForOneServer()
    {
        var recording = new Recording();
        return context => new ConsolePages(context, recording);
    }

    public void Map(IEndpointRouteBuilder routes)
    {
        var console = routes.MapGroup("").RequireAuthorization(Policies.Read).WithMetadata(new LinkTarget());
        foreach (var path in (string[])["/", "/tree", "/sessions", "/locks", "/history"])
            console.Map(path, http => _lane.PaceAsync(() => ForwardAsync(http), _longestTurn));
        console.Map("/_blazor/{**path}", ForwardAsync);
        console.Map("/console/{**name:required}", Assets.AnswerAsync);
        routes.Map("/login", LoginEndpoints.LogInAsync).RequireAuthorization(Policies.Login).WithMetadata(new LinkTarget());
        routes.Map("/logout", LoginEndpoints.LogOutAsync).RequireAuthorization(Policies.Login);
    }

    private async Task ForwardAsync(HttpContext http)
    {
        var server = await _server.Value.ConfigureAwait(false);
        await server.ForwardAsync(http).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is { IsValueCreated: true, Value: var server })
            await (await server.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
        await _recorder.DisposeAsync().ConfigureAwait(false);
    }
}
