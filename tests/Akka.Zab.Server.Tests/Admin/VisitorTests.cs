using System.Security.Claims;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Pages.Frame;
using Microsoft.AspNetCore.Components.Authorization;

namespace Akka.Zab.Server.Tests.Admin;

/// <summary>What the console does for whoever has opened it.</summary>
public class VisitorTests
{
    sealed class Anybody : AuthenticationStateProvider
    {
        public override Task<AuthenticationState> GetAuthenticationStateAsync() => Task.FromResult(new AuthenticationState(
            new ClaimsPrincipal(new CallerIdentity(new Caller("127.0.0.1:1", null, null, IsKnown: false)))));
    }

    [Fact]
    public async Task A_session_is_ended_for_who_may_delete_what_it_owns()
    {
        await using var server = await AdminServer.StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var visitor = new Visitor(server.Pages, new Anybody());
        Assert.StartsWith("Only the superuser", await visitor.TryEndAsync(zab.SessionId), StringComparison.Ordinal);
        await zab.CreateAsync("/mine", [], CreateMode.Ephemeral);

        Assert.Null(await visitor.TryEndAsync(zab.SessionId));

        await Assert.ThrowsAsync<SessionExpiredException>(() => zab.ExistsAsync("/mine"));
        await using var other = await ZabClient.ConnectAsync(server.Clients);
        Assert.Null(await other.ExistsAsync("/mine"));
    }
}
