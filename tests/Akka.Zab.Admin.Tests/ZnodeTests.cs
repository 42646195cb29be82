using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Admin.Tests;

/// <summary>Znodes as JSON.</summary>
[Trait("Tier", "System"), Collection(nameof(SharedAdminServer))]
public sealed class ZnodeTests(SharedAdminServer shared)
{
    private const string Open = """ "permissions": "cdrwa", "scheme": "world", "id": "anyone" """;

    private readonly AdminServer _server = shared.Server;

    [Fact]
    public async Task A_znode_is_created_read_set_and_deleted()
    {
        var (created, made) = await AskAsync("POST", "/znodes/app", """{"text": "größer < 1"}""");
        Assert.Equal(HttpStatusCode.Created, created);
        Assert.Equal("/app", (string?)made["path"]);

        var (_, found) = await AskAsync("GET", "/znodes/app");
        Assert.Equal("größer < 1", (string?)found["text"]);
        Assert.Equal(0, (int)found["version"]!);

        var (_, set) = await AskAsync("PUT", "/znodes/app?version=0", """{"base64": "/w=="}""");
        Assert.Equal(1, (int)set["version"]!);
        Assert.Equal("/w==", (string?)(await AskAsync("GET", "/znodes/app")).Json["base64"]);

        Assert.Equal(HttpStatusCode.OK, (await AskAsync("DELETE", "/znodes/app?version=1")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await AskAsync("GET", "/znodes/app")).Status);
    }

    [Fact]
    public async Task A_stale_version_changes_nothing()
    {
        await AskAsync("POST", "/znodes/old", """{"text": "first"}""");
        await AskAsync("PUT", "/znodes/old", """{"text": "second"}""");

        Assert.Equal(
            HttpStatusCode.PreconditionFailed,
            (await AskAsync("PUT", "/znodes/old?version=0", """{"text": "third"}""")).Status);
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await AskAsync("DELETE", "/znodes/old?version=0")).Status);
        Assert.Equal("second", (string?)(await AskAsync("GET", "/znodes/old")).Json["text"]);
    }

    [Fact]
    public async Task Children_come_in_pages()
    {
        await AskAsync("POST", "/znodes/list", "{}");
        foreach (var name in (string[])["c", "a", "b"]) await AskAsync("POST", $"/znodes/list/{name}", "{}");

        var (_, first) = await AskAsync("GET", "/znodes/list?children&limit=2");
        Assert.Equal(["a", "b"], first["names"]!.AsArray().Select(name => (string?)name));
        Assert.True((bool)first["more"]!);

        var (_, rest) = await AskAsync("GET", "/znodes/list?children&after=b");
        Assert.Equal(["c"], rest["names"]!.AsArray().Select(name => (string?)name));
        Assert.False((bool)rest["more"]!);
    }

    [Fact]
    public async Task The_ACL_applies_to_the_caller()
    {
        var bob = DigestId.Of("bob:builder"u8);
        await AskAsync(
            "POST", "/znodes/bobs",
            $$"""{"text": "private", "acl": [{"permissions": "cdrwa", "scheme": "digest", "id": "{{bob}}"}]}""");

        foreach (var other in (string?[])[null, "bob:baker"])
        {
            Assert.Equal(HttpStatusCode.Forbidden, (await AskAsync("GET", "/znodes/bobs", login: other)).Status);
            Assert.Equal(HttpStatusCode.Forbidden, (await AskAsync("PUT", "/znodes/bobs", """{"text": "mine"}""", other)).Status);
        }
        Assert.Equal("private", (string?)(await AskAsync("GET", "/znodes/bobs", login: "bob:builder")).Json["text"]);
        Assert.Equal("private", (string?)(await AskAsync("GET", "/znodes/bobs", login: "root:secret")).Json["text"]);
        // One caller's credentials must not carry over to the next.
        Assert.Equal(HttpStatusCode.Forbidden, (await AskAsync("GET", "/znodes/bobs")).Status);
    }

    [Fact]
    public async Task An_ACL_is_read_and_set()
    {
        await AskAsync("POST", "/znodes/acl", "{}");

        var (status, _) = await AskAsync(
            "PUT", "/znodes/acl?version=0", """{"acl": [{"permissions": "r", "scheme": "world", "id": "anyone"}]}""");
        Assert.Equal(HttpStatusCode.OK, status);
        var (_, json) = await AskAsync("GET", "/znodes/acl?acl");
        Assert.Equal("r", (string?)json["acl"]![0]!["permissions"]);
        Assert.Equal(1, (int)json["aclVersion"]!);
        Assert.Equal(HttpStatusCode.Forbidden, (await AskAsync("PUT", "/znodes/acl", """{"text": "x"}""")).Status);
    }

    [Fact]
    public async Task A_read_waits_for_the_next_change()
    {
        var (_, made) = await AskAsync("POST", "/znodes/next", """{"text": "before"}""");
        var since = (string?)made["modifiedZxid"];

        var waiting = AskAsync("GET", $"/znodes/next?since={since}&wait=60");
        await AskAsync("PUT", "/znodes/next", """{"text": "after"}""");

        Assert.Equal("after", (string?)(await waiting).Json["text"]);
        // The znode has already changed, so this returns at once.
        Assert.Equal("after", (string?)(await AskAsync("GET", $"/znodes/next?since={since}&wait=600")).Json["text"]);
    }

    [Fact]
    public async Task A_long_poll_that_times_out_returns_the_current_state()
    {
        var (_, made) = await AskAsync("POST", "/znodes/same", """{"text": "same"}""");

        var (status, json) = await AskAsync("GET", $"/znodes/same?since={(string?)made["modifiedZxid"]}&wait=1");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Equal("same", (string?)json["text"]);
    }

    [Theory]
    [InlineData("POST", "/znodes/x", "no json", "JSON")]
    [InlineData("POST", "/znodes/x", """{"data": "x"}""", "only text, base64 and acl")]
    [InlineData("POST", "/znodes/x", """{"text": "x", "base64": "eA=="}""", "twice")]
    [InlineData("POST", "/znodes/x", """{"base64": "?"}""", "base64")]
    [InlineData("POST", "/znodes/x", """{"acl": [{"permissions": "x", "scheme": "world", "id": "anyone"}]}""", "letters")]
    [InlineData("PUT", "/znodes/kept", "{}", "data or the ACL")]
    [InlineData("PUT", "/znodes/kept?version=two", """{"text": "x"}""", "version")]
    [InlineData("PUT", "/znodes/kept?vresion=2", """{"text": "x"}""", "vresion")]
    [InlineData("GET", "/znodes/x?wait=5", null, "since")]
    [InlineData("GET", "/znodes/x?since=yesterday", null, "zxid")]
    [InlineData("GET", "/znodes/kept?acl&children", null, "unknown")]
    [InlineData("GET", "/znodes/kept?children&limit=0", null, "from 1 to")]
    [InlineData("GET", "/znodes/kept?since=0&wait=601", null, "to 600")]
    [InlineData("DELETE", "/znodes/kept?vresion=2", null, "vresion")]
    [InlineData("DELETE", "/znodes/kept?version=", null, "version")]
    [InlineData("DELETE", "/znodes/kept?version=-1", null, "version")]
    [InlineData("DELETE", "/znodes/kept?version=0&version=1", null, "version")]
    [InlineData("POST", "/znodes/x?ephemeral", "{}", "ephemeral")]
    [InlineData("POST", "/znodes/x", "[]", "JSON object")]
    [InlineData("POST", "/znodes/x", """{"acl": null}""", "list")]
    [InlineData("POST", "/znodes/x", """{"acl": []}""", "ACL")]
    [InlineData("POST", "/znodes/x", """{"acl": ["world:anyone:r"]}""", "must have")]
    [InlineData("POST", "/znodes/x", """{"acl": [{"scheme": "world", "id": "anyone"}]}""", "must have")]
    [InlineData("PUT", "/znodes/kept", """{"text": 1}""", "string")]
    [InlineData("PUT", "/znodes/kept", $$"""{"text": "x", "acl": [{ {{Open}} }]}""", "data or the ACL")]
    public async Task An_invalid_request_is_refused_with_its_cause(string method, string path, string? body, string cause)
    {
        await AskAsync("POST", "/znodes/kept", "{}");

        var (status, json) = await shared.WithoutChangeAsync(() => AskAsync(method, path, body));

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Contains(cause, (string?)json["error"]);
    }

    [Fact]
    public async Task An_HTML_form_cannot_write()
    {
        using var response = await _server.Http.PostAsync("/znodes/x", new StringContent("""{"text": "x"}""", Encoding.UTF8, "text/plain"));

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await AskAsync("GET", "/znodes/x")).Status);
    }

    [Fact]
    public async Task A_caller_reuses_its_session()
    {
        await using var server = await AdminServer.StartAsync();
        for (var i = 0; i < 5; i++) await server.AskAsync("/znodes/");

        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var monitor = JsonNode.Parse((await server.AskAsync("/commands/monitor")).Text)!;
        Assert.Equal(2, (int)monitor["global_sessions"]!);
    }

    private async Task<(HttpStatusCode Status, JsonObject Json)> AskAsync(
        string method, string path, string? body = null, string? login = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        if (login is not null) request.Headers.TryAddWithoutValidation("Authorization", $"digest {login}");
        using var response = await _server.Http.SendAsync(request);
        return (response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync())!.AsObject());
    }
}
