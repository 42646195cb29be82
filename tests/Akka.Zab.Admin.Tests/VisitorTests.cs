using System.Security.Claims;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Pages.Frame;
using Microsoft.AspNetCore.Components.Authorization;

namespace Akka.Zab.Admin.Tests;

/// <summary>Console actions under the user's permissions.</summary>
[Trait("Tier", "System")]
public class VisitorTests
{
    private sealed class AnonymousUser : AuthenticationStateProvider
    {
        public override Task<AuthenticationState> GetAuthenticationStateAsync() => Task.FromResult(new AuthenticationState(
            new ClaimsPrincipal(new CallerIdentity(new Caller("127.0.0.1:1", null, null) { Role = AdminRole.Operate }))));
    }

    [Fact]
    public async Task A_user_who_may_delete_a_sessions_ephemerals_can_close_it()
    {
        await using var server = await AdminServer.StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var visitor = new Visitor(server.Pages, new AnonymousUser());
        Assert.StartsWith(
            "To close this session you must be the superuser", (await visitor.TryEndAsync(zab.SessionId))?.Message,
            StringComparison.Ordinal);
        await zab.CreateAsync("/mine", [], CreateMode.Ephemeral);

        Assert.Null(await visitor.TryEndAsync(zab.SessionId));

        await Assert.ThrowsAsync<SessionExpiredException>(() => zab.ExistsAsync("/mine"));
        await using var other = await ZabClient.ConnectAsync(server.Clients);
        Assert.Null(await other.ExistsAsync("/mine"));
    }
}
