using System.Net;
using System.Text.Json.Nodes;
using Akka.Zab.Client;

namespace Akka.Zab.Admin.Tests;

/// <summary>History over HTTP.</summary>
[Trait("Tier", "System")]
public sealed class PastReadTests(PastReadTests.DeletedApp app) : IClassFixture<PastReadTests.DeletedApp>
{
    [Fact]
    public async Task A_deleted_znode_is_read_as_it_was()
    {
        var znode = await GetAsync($"/znodes/app/a?at={app.Then}&zone=Asia/Tokyo");
        Assert.Equal(("1", "Asia/Tokyo", app.Then), ((string?)znode["text"], (string?)znode["zone"], (string?)znode["at"]!["zxid"]));
        Assert.EndsWith("+09:00", (string?)znode["at"]!["time"]);

        var first = await GetAsync($"/znodes/app?children&at={app.Then}&limit=2");
        var rest = await GetAsync($"/znodes/app?children&at={app.Then}&after=a-b");
        Assert.Equal(("""["a","a-b"]""", true), (first["names"]!.ToJsonString(), (bool)first["more"]!));
        Assert.Equal(("""["secret"]""", false), (rest["names"]!.ToJsonString(), (bool)rest["more"]!));
    }

    [Fact]
    public async Task A_page_of_history_ends_between_transactions()
    {
        var first = await GetAsync("/znodes/app?history&recursive&since=10m&limit=2");
        var rest = await GetAsync($"/znodes/app?history&recursive&until={first["next"]}");

        Assert.Equal(["delete", "delete", "delete", "delete"], Column(first["changes"], "operation"));
        Assert.Equal(["/app/secret", "/app/a-b", "/app/a/b", "/app/a", "/app"], Column(rest["changes"], "path"));
        Assert.Contains("digest:alice", first["changes"]![0]!["identities"]!.ToJsonString());
        Assert.Equal((true, false, "UTC"), ((bool)first["more"]!, (bool)rest["more"]!, (string?)rest["zone"]));
    }

    [Fact]
    public async Task A_diff_is_paged_and_obeys_the_ACLs()
    {
        var first = await GetAsync($"/znodes/app?diff&from={app.Then}&limit=2");
        var rest = await GetAsync($"/znodes/app?diff&from={app.Then}&to={first["to"]!["zxid"]}&after=/app/a/b");

        Assert.Equal(["/app/a", "/app/a/b"], Column(first["differences"], "path"));
        Assert.Equal(["/app/a-b", "/app/secret"], Column(rest["differences"], "path"));
        Assert.Equal("1", (string?)first["differences"]![0]!["before"]!["text"]);
        Assert.Equal("""{"path":"/app/secret","kinds":["deleted","hidden"]}""", rest["differences"]![1]!.ToJsonString());
        Assert.Equal(HttpStatusCode.Forbidden, (await app.Server.AskAsync($"/znodes/app/secret?at={app.Then}")).Status);
        Assert.Equal(
            HttpStatusCode.OK,
            (await app.Server.AskAsync($"/znodes/app/secret?at={app.Then}", ("Authorization", "digest alice:pw")))
                .Status);
    }

    [Theory]
    [InlineData("/znodes/app/a?at=now", HttpStatusCode.NotFound, "did not exist")]
    [InlineData("/znodes/app?at=2001-01-01", HttpStatusCode.Gone, "nothing has expired")]
    [InlineData("/znodes/app?at=0x7fff00000000", HttpStatusCode.BadRequest, "future")]
    [InlineData("/znodes/app?at=soon", HttpStatusCode.BadRequest, "is invalid")]
    [InlineData("/znodes/app?at=1m&zone=../Mars", HttpStatusCode.BadRequest, "time zone")]
    [InlineData("/znodes/app?at=1m&wait=5", HttpStatusCode.BadRequest, "unknown")]
    [InlineData("/znodes/app?diff", HttpStatusCode.BadRequest, "is missing")]
    public async Task A_refusal_says_why(string url, HttpStatusCode status, string words)
    {
        var answer = await app.Server.AskAsync(url);

        Assert.Equal(status, answer.Status);
        Assert.Contains(words, answer.Text);
    }

    private static IEnumerable<string?> Column(JsonNode? rows, string name) =>
        rows!.AsArray().Select(row => (string?)row![name]);

    private async Task<JsonNode> GetAsync(string url)
    {
        var (status, text) = await app.Server.AskAsync(url);
        Assert.True(status == HttpStatusCode.OK, text);
        return JsonNode.Parse(text)!;
    }

    /// <summary>A server on which alice has deleted the children of <c>/app</c>.</summary>
    public sealed class DeletedApp : IAsyncLifetime
    {
        internal AdminServer Server { get; private set; } = null!;

        /// <summary>The zxid before the deletion.</summary>
        public string Then { get; private set; } = "";

        public async Task InitializeAsync()
        {
            Server = await AdminServer.StartAsync();
            await using var zab = await ZabClient.ConnectAsync(Server.Clients);
            await zab.AddAuthAsync("digest", "alice:pw"u8.ToArray());
            foreach (var path in (string[])["/app", "/app/a", "/app/a/b", "/app/a-b"]) await zab.CreateAsync(path, "1"u8.ToArray());
            Then = $"0x{(await zab.CreateAsync("/app/secret", [2], acl: Acl.Creator)).Stat.CreatedZxid:x}";
            await zab.Transaction().Delete("/app/a/b").Delete("/app/a").Delete("/app/a-b").Delete("/app/secret").CommitAsync();
        }

        public async Task DisposeAsync() => await Server.DisposeAsync();
    }
}
