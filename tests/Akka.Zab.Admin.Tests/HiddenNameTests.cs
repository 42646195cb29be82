using System.Net;
using System.Net.Sockets;
using System.Text;
using Akka.Actor;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Admin.Tests;

/// <summary>Commands, metrics, pages and four-letter words list only names that the caller could list itself.</summary>
[Trait("Tier", "System")]
public sealed class HiddenNameTests
{
    private static readonly Acl[] _private = [new(Permissions.All, "digest", DigestId.Of("alice:pw"u8))];

    [Fact]
    public async Task A_name_is_listed_only_with_READ_on_every_ancestor()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.four-letter-words = [\"*\"]", hasPages: true);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.AddAuthAsync("digest", "alice:pw"u8.ToArray());
        await zab.CreateAsync("/vault", [], acl: _private);
        await zab.CreateAsync("/vault/open", []);
        await zab.CreateAsync("/vault/open/merger", [], CreateMode.Ephemeral);
        await zab.CreateAsync("/notice", [], CreateMode.Ephemeral, _private);
        foreach (var path in (string[])["/vault/open/merger", "/vault/missing/merger", "/notice"]) await zab.ExistsAsync(path, watch: true);

        foreach (var word in (string[])["dump", "wchc", "wchp"])
        {
            await AssertOnlyAliceSeesAsync(server, $"/commands/{word}", "merger");
            var answer = await AskWordAsync(server, word);
            Assert.Contains("/notice", answer);
            Assert.DoesNotContain("merger", answer);
        }
        await AssertOnlyAliceSeesAsync(server, "/znodes?history&recursive", "merger");
        await AssertOnlyAliceSeesAsync(server, $"/sessions?find=0x{zab.SessionId:x}", "merger");

        Assert.Contains("vault", (await server.AskAsync("/metrics")).Text);
        await zab.SetAclAsync("/", _private);
        await AssertOnlyAliceSeesAsync(server, "/metrics", "vault");
        await AssertOnlyAliceSeesAsync(server, "/commands/monitor", "vault");

        // A replica that does not answer leaves the root's ACL unknown.
        var replica = (IInternalActorRef)(await server.Pages.Member.Actors).Replica;
        replica.Suspend();
        var areVisible = await NamespaceMetrics.AreVisibleAsync(server.Pages.Member, new("127.0.0.1:1", null, null));
        replica.Resume();
        Assert.False(areVisible);
    }

    [Fact]
    public async Task A_caller_without_a_required_scheme_sees_no_names()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.acl.required-schemes = [digest]", hasPages: true);
        await server.SendAsync("POST /znodes/vault", new { text = "merger" }, ("Authorization", "digest alice:pw"));

        await AssertOnlyAliceSeesAsync(server, "/metrics", "vault");
        await AssertOnlyAliceSeesAsync(server, "/tree?at=/vault", "merger");

        // A session would lose its connection at the first refusal, and fail the other requests with another error.
        string[] methods = ["GET", "PUT", "DELETE", "POST"];
        var answers = await Task.WhenAll(Enumerable.Range(0, 24)
            .Select(i => server.SendAsync($"{methods[i % 4]} /znodes/vault", new { text = "new" })));
        Assert.All(answers, static answer => Assert.Equal(401, answer.Status));
        Assert.All(answers, static answer => Assert.DoesNotContain("merger", answer.Text));
        Assert.Contains("merger", (await server.AskAsync("/znodes/vault", ("Authorization", "digest alice:pw"))).Text);
        using var challenged = await server.Http.GetAsync("/znodes/vault");
        Assert.Equal("Basic", Assert.Single(challenged.Headers.WwwAuthenticate).Scheme);
        server.Http.DefaultRequestHeaders.Add("Cookie", $"zab-logout-{server.Address.Port}=1");
        using var loggedOut = await server.Http.GetAsync("/znodes/vault");
        Assert.Empty(loggedOut.Headers.WwwAuthenticate);
    }

    private static async Task AssertOnlyAliceSeesAsync(AdminServer server, string path, string name)
    {
        var (status, text) = await server.AskAsync(path);
        var (_, ofAlice) = await server.AskAsync(path, ("Authorization", "digest alice:pw"));
        Assert.Equal(
            (path, HttpStatusCode.OK, false, true),
            (path, status, text.Contains(name, StringComparison.Ordinal), ofAlice.Contains(name, StringComparison.Ordinal)));
    }

    private static async Task<string> AskWordAsync(AdminServer server, string word)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(server.Clients));
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(word));
        using var reader = new StreamReader(client.GetStream());
        return await reader.ReadToEndAsync();
    }
}
