using System.Net;
using System.Text.Json.Nodes;
using Akka.Zab.Admin.Commands;
using Akka.Zab.Client;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;

namespace Akka.Zab.Admin.Tests;

/// <summary>The commands of ZooKeeper's AdminServer.</summary>
[Trait("Tier", "System")]
public class CommandTests
{
    [Theory, InlineData("4821e7730915"), InlineData("0042")]
    public void A_host_name_that_looks_like_a_number_stays_text(string name)
    {
        var json = new JsonObject();

        AdminCommands.AddTexts($"Environment:\nhost.name={name}\n", json);

        Assert.Equal($$"""{"host.name":"{{name}}"}""", json.ToJsonString());
    }

    [Theory]
    [InlineData("configuration", "conf", "client_port", "tick_time", "server_id")]
    [InlineData("connections", "cons", "connections", "secure_connections")]
    [InlineData("dirs", "dirs", "datadir_size", "logdir_size")]
    [InlineData("dump", "dump", "expiry_time_to_session_ids", "session_id_to_ephemeral_paths")]
    [InlineData("environment", "envi", "zookeeper.version", "host.name")]
    [InlineData("get_trace_mask", "gtmk", "tracemask")]
    [InlineData("hash", "hash", "digests")]
    [InlineData("initial_configuration", "icfg", "initial_configuration")]
    [InlineData("is_read_only", "isro", "read_only")]
    [InlineData("last_snapshot", "lsnp", "zxid", "timestamp")]
    [InlineData("observer_connection_stat_reset", "orst")]
    [InlineData("observers", "obsr", "synced_observers", "observers")]
    [InlineData("system_properties", "sysp", "dotnet.version")]
    [InlineData("leader", "lead", "is_leader", "leader_id", "leader_ip")]
    [InlineData(
        "monitor", "mntr", "avg_latency", "znode_count", "server_state", "version", "commit_count", "avg_fsynctime",
        "max_fsynctime", "cnt_updatelatency", "p999_readlatency", "cnt_unavailable_time", "throttled_ops")]
    [InlineData("ruok", "ruok")]
    [InlineData("server_stats", "srvr", "server_stats", "client_response", "node_count")]
    [InlineData("stats", "stat", "server_stats", "connections", "secure_connections")]
    [InlineData("voting_view", "voting_view", "current_config")]
    [InlineData("watch_summary", "wchs", "num_connections", "num_paths", "num_total_watches")]
    [InlineData("watches", "wchc", "session_id_to_watched_paths")]
    [InlineData("watches_by_path", "wchp", "path_to_session_ids")]
    [InlineData("zabstate", "zabstate", "voting", "zabstate", "last_zxid")]
    [InlineData("connection_stat_reset", "crst")]
    [InlineData("stat_reset", "srst")]
    public async Task Each_command_and_alias_returns_ZooKeepers_fields(string name, string alias, params string[] fields)
    {
        var server = await _server.Value;
        foreach (var called in (string[])[name, alias])
        {
            var json = await AskAsync(server, called);
            Assert.Equal(name, (string?)json["command"]);
            Assert.Null(json["error"]);
            Assert.All(fields, field => Assert.True(json.ContainsKey(field), field));
        }
    }

    [Fact]
    public async Task An_unknown_command_gets_a_suggestion()
    {
        var json = await AskAsync(await _server.Value, "monitr");

        Assert.Equal("Unknown command: monitr; did you mean monitor?", (string?)json["error"]);
    }

    [Fact]
    public async Task Commands_list_the_current_sessions_watches_and_connections()
    {
        await using var server = await AdminServer.StartAsync();
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.CreateAsync("/mine", [], CreateMode.Ephemeral);
        await zab.AddWatchAsync("/mine", AddWatchMode.Persistent);

        var session = $"{zab.SessionId}";
        Assert.Equal("/mine", (string?)(await AskAsync(server, "dump"))["session_id_to_ephemeral_paths"]![session]![0]);
        Assert.Equal("/mine", (string?)(await AskAsync(server, "watches"))["session_id_to_watched_paths"]![session]![0]);
        Assert.Equal(zab.SessionId, (long)(await AskAsync(server, "watches_by_path"))["path_to_session_ids"]!["/mine"]![0]!);
        Assert.Equal(zab.SessionId, (long)(await AskAsync(server, "connections"))["connections"]![0]!["session_id"]!);
    }

    [Fact]
    public async Task Statistics_count_failed_logins_and_connections_without_a_certificate()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.log.slow-fsync = 1h");
        server.Pages.Member.Metrics.SlowFsyncs.Add(7);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await Assert.ThrowsAsync<AuthFailedException>(() => zab.AddAuthAsync("rhyme", "open sesame"u8.ToArray()));

        var stats = (await AskAsync(server, "server_stats"))["server_stats"]!;

        Assert.Equal(1, (int)stats["auth_failed_count"]!);
        Assert.True((int)stats["non_mtlslocal_conn_count"]! >= 1);
        Assert.Equal(0, (int)stats["non_mtlsremote_conn_count"]!);
        Assert.Equal(7, (int)stats["fsync_threshold_exceed_count"]!);
    }

    [Fact]
    public async Task Shedding_connections_needs_a_login_and_keeps_the_sessions()
    {
        // The id of ann:secret.
        await using var server = await AdminServer.StartAsync($$"""
            akka.zab.admin { users = ["{{DigestId.Of("ann:secret"u8)}}"], roles.operate = ["digest:ann"] }
            """);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.CreateAsync("/mine", [], CreateMode.Ephemeral);

        Assert.Equal(HttpStatusCode.Unauthorized, (await ShedAsync("ann:guess", "{\"percentage\": 100}")).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await ShedAsync("ann:secret", "{\"percentage\": 101}")).Status);
        Assert.Contains("from 0 to 100", (await ShedAsync("ann:secret", "{\"percentage\": 101}")).Text);
        Assert.Contains("from 0 to 100", (await ShedAsync("ann:secret", "all")).Text);
        Assert.Equal(1, (int)JsonNode.Parse((await ShedAsync("ann:secret", "{\"percentage\": 100}")).Text)!["connections_shed"]!);
        Assert.Equal(zab.SessionId, (await zab.ExistsAsync("/mine"))!.Value.EphemeralOwner);

        async Task<(HttpStatusCode Status, string Text)> ShedAsync(string login, string body)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, "/commands/shed_connections") { Content = new StringContent(body) };
            request.Headers.TryAddWithoutValidation("Authorization", $"digest {login}");
            using var response = await server.Http.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public async Task Snapshots_are_superuser_only_and_rate_limited_and_restore_is_refused()
    {
        await using var server = await AdminServer.StartAsync($"""
            akka.zab.acl.super-digest = "{DigestId.Of("root:secret"u8)}"
            akka.zab.admin.users = ["{DigestId.Of("ann:secret"u8)}"]
            """);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.CreateAsync("/mine", [7]);

        Assert.Equal(HttpStatusCode.Unauthorized, (await server.AskAsync("/commands/snapshot")).Status);
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await server.AskAsync("/commands/snapshot", ("Authorization", "digest ann:secret"))).Status);
        using (var request = new HttpRequestMessage(HttpMethod.Get, "/commands/snap"))
        {
            request.Headers.TryAddWithoutValidation("Authorization", "digest root:secret");
            using var response = await server.Http.SendAsync(request);
            var tree = SnapshotFile.Read(await response.Content.ReadAsStreamAsync());
            Assert.True(tree.TryGet("/mine", out _));
            Assert.Equal($"0x{tree.LastZxid:x}", response.Headers.GetValues("last_zxid").Single());
            Assert.Equal($"{response.Content.Headers.ContentLength}", response.Headers.GetValues("snapshot_size").Single());
        }
        var soon = await server.AskAsync("/commands/snapshot", ("Authorization", "digest root:secret"));
        Assert.Equal(HttpStatusCode.TooManyRequests, soon.Status);
        Assert.Contains("snapshot-interval", soon.Text);

        // Like curl with a large body: it waits for 100 Continue, and so reads the refusal before the server closes the connection.
        using var restore = new HttpRequestMessage(HttpMethod.Post, "/commands/restore")
        {
            Content = new ByteArrayContent(new byte[3 << 20]),
        };
        restore.Headers.ExpectContinue = true;
        using var restored = await server.Http.SendAsync(restore);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, restored.StatusCode);
        Assert.Contains("zab restore", await restored.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_server_can_be_told_to_write_a_snapshot_of_its_own()
    {
        await using var server = await AdminServer.StartAsync($"""
            akka.zab.acl.super-digest = "{DigestId.Of("root:secret"u8)}"
            akka.zab.admin.snapshot-interval = 0s
            """);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.CreateAsync("/a", []);
        for (var i = 0; i < 2; i++)
        {
            var (status, text) = await server.AskAsync("/commands/snapshot?streaming=false", ("Authorization", "digest root:secret"));
            Assert.Equal((HttpStatusCode.OK, null), (status, (string?)JsonNode.Parse(text)!["error"]));
        }
        Assert.NotEqual("ffffffffffffffff", (string?)(await AskAsync(server, "last_snapshot"))["zxid"]);
    }

    [Fact]
    public async Task Commands_reveal_no_secrets()
    {
        const string secret = "sixteen-and-more-characters";
        await using var server = await AdminServer.StartAsync($$"""
            akka.zab.secret = "{{secret}}"
            akka.zab.acl.super-digest = "root:{{secret}}"
            akka.zab.admin.users = ["prometheus:{{secret}}"]
            """);

        foreach (var command in (string[])["environment", "configuration", "initial_configuration", "monitor", "voting_view"])
            Assert.DoesNotContain(secret, (await server.AskAsync($"/commands/{command}")).Text);
    }

    // The read-only tests share one server.
    private static readonly Lazy<Task<AdminServer>> _server = new(() => AdminServer.StartAsync());

    private static async Task<JsonObject> AskAsync(AdminServer server, string command) =>
        JsonNode.Parse((await server.AskAsync($"/commands/{command}")).Text)!.AsObject();
}
