using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Admin.Tests;

/// <summary>A failure has a failure status, except where clients of ZooKeeper's AdminServer rely on 200.</summary>
[Trait("Tier", "System"), Collection(nameof(SharedAdminServer))]
public class StatusCodeTests(SharedAdminServer shared)
{
    private static readonly (string Name, string Value) _login = ("Authorization", "digest root:secret");
    private static readonly string _superuser = $"akka.zab.acl.super-digest = \"{DigestId.Of("root:secret"u8)}\"\n";

    [Fact]
    public async Task Without_a_leader_only_the_reporting_commands_answer_200()
    {
        var ports = FreePorts.Of(2);
        await using var server = await AdminServer.StartAsync(_superuser + $$"""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[0]}} }
            akka.zab.server-id = 254
            {{new MemberList(ports) { FirstId = 254 }.Hocon}}
            """, serves: false);

        foreach (var command in (string[])["snapshot", "snap", "snapshot?streaming=false", "stat_reset", "crst", "orst"])
            await AssertFailsAsync(server, command, HttpStatusCode.ServiceUnavailable, "not currently serving");
        foreach (var command in (string[])["ruok", "monitor", "leader", "stats"])
            await AssertFailsAsync(server, command, HttpStatusCode.OK, "not currently serving");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await server.AskAsync("/health/ready")).Status);
    }

    [Fact]
    public async Task A_bad_argument_and_a_misspelt_snapshot_have_a_failure_status()
    {
        var server = shared.Server;

        await AssertFailsAsync(server, "set_trace_mask", HttpStatusCode.BadRequest, "traceMask");
        await AssertFailsAsync(server, "set_trace_mask?traceMask=all", HttpStatusCode.BadRequest, "traceMask");
        foreach (var command in (string[])["snapshots", "Snapshot", "snpshot", "snapshot/latest"])
            await AssertFailsAsync(server, command, HttpStatusCode.NotFound, "did you mean snapshot?");
        await AssertFailsAsync(server, "monitr", HttpStatusCode.OK, "Unknown command");
    }

    [Fact]
    public async Task A_write_beyond_the_memory_limit_of_the_tree_answers_507()
    {
        await using var server = await AdminServer.StartAsync("akka.zab.memory.max-tree = 64KiB");

        using var response = await server.Http.PostAsJsonAsync("/znodes/large", new { text = new string('x', 100_000) });

        Assert.Equal(HttpStatusCode.InsufficientStorage, response.StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await server.AskAsync("/znodes/large")).Status);
    }

    [Fact]
    public async Task An_interrupted_snapshot_download_fails_in_the_client()
    {
        using var http = new HttpClient();
        http.DefaultRequestHeaders.TryAddWithoutValidation(_login.Name, _login.Value);
        HttpResponseMessage response;
        await using (var server = await AdminServer.StartAsync(_superuser))
        {
            // The snapshot is larger than the socket buffers, so the server is still sending when it stops.
            await using (var zab = await ZabClient.ConnectAsync(server.Clients))
                await Task.WhenAll(Enumerable.Range(0, 24).Select(i => zab.CreateAsync($"/large{i}", new byte[1_000_000])));
            response = await http.GetAsync(new Uri(server.Address, "/commands/snapshot"), HttpCompletionOption.ResponseHeadersRead);
        }

        using (response)
        {
            Assert.True(response.Content.Headers.ContentLength > 24_000_000);
            await Assert.ThrowsAsync<HttpRequestException>(() => response.Content.CopyToAsync(Stream.Null));
        }
    }

    private static async Task AssertFailsAsync(
        AdminServer server, string command, HttpStatusCode expected, string error)
    {
        var (status, text) = await server.AskAsync($"/commands/{command}", _login);
        Assert.Equal((command, expected), (command, status));
        Assert.Contains(error, (string?)JsonNode.Parse(text)!["error"]);
    }
}
