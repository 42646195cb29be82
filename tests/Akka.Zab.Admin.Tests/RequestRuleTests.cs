using System.Text.Json.Nodes;
using Akka.Zab.Admin.Pipeline;
using Akka.Zab.Client;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Akka.Zab.Admin.Tests;

/// <summary>Rules that hold for all requests: size, capacity, conditional headers and boolean parameters.</summary>
[Trait("Tier", "System"), Collection(nameof(SharedAdminServer))]
public sealed class RequestRuleTests(SharedAdminServer shared)
{
    private sealed class Connection : DefaultConnectionContext
    {
        public bool IsAborted { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => IsAborted = true;
    }

    [Theory]
    [InlineData(2048)]
    [InlineData(3 << 20)]
    public async Task Every_way_in_has_the_same_size_limit(int limit)
    {
        await using var server = await AdminServer.StartAsync($"akka.zab.client-port.max-request = {limit}b");
        await using var wire = await ZabClient.ConnectAsync(server.Clients);
        await using var akka = await ZabClient.ConnectAsync(server.Pages.System, []);
        await wire.CreateAsync("/a", []);
        // The header, the path, the data's length and the version take 22 bytes.
        var (largest, oversized, half) = (new byte[limit - 22], new byte[limit - 21], new SetData("/a", new byte[limit / 2]));

        foreach (var zab in (ZabClient[])[wire, akka])
        {
            await zab.SetDataAsync("/a", largest);
            Assert.Equal(
                ZabError.MarshallingError,
                (await Assert.ThrowsAnyAsync<ZabException>(() => zab.SetDataAsync("/a", oversized))).Error);
            Assert.Equal(ZabError.MarshallingError, (await Assert.ThrowsAnyAsync<ZabException>(() => zab.MultiAsync([half, half]))).Error);
        }
        Assert.Equal(200, (await server.SendAsync("PUT /znodes/a", new { base64 = largest })).Status);
        var (status, text) = await server.SendAsync("PUT /znodes/a", new { base64 = oversized });
        Assert.Equal(413, status);
        Assert.Contains("client-port.max-request", text);
        Assert.Equal(3, (await wire.ExistsAsync("/a"))!.Value.Version);
    }

    [Fact]
    public async Task A_request_whose_condition_fails_changes_nothing()
    {
        var server = shared.Server;
        await server.SendAsync("POST /znodes/a", new { text = "old" });
        const string past = "Sat, 01 Jan 2000 00:00:00 GMT";
        string[] requests =
        [
            "PUT /znodes/a", "DELETE /znodes/a", "POST /znodes/a/b", "GET /znodes/a", "GET /commands/srst",
            "GET /metrics",
        ];

        foreach (var request in requests) await AssertFailsAsync(request, ("If-Match", "\"7\""));
        foreach (var header in new[] { ("If-None-Match", "*"), ("If-Unmodified-Since", past) })
            foreach (var request in requests[..2]) await AssertFailsAsync(request, header);

        Assert.Contains("\"old\"", (await server.AskAsync("/znodes/a", ("If-None-Match", "\"cached\""))).Text);

        async Task AssertFailsAsync(string request, (string, string) header)
        {
            var answer = await shared.WithoutChangeAsync(() => server.SendAsync(request, new { text = "new" }, header));
            Assert.Equal((request, 412), (request, answer.Status));
        }
    }

    [Fact]
    public async Task False_means_false_for_every_boolean_parameter()
    {
        var server = shared.Server;

        Assert.Equal("/f", await CreateAsync("/f?sequential=false"));
        Assert.Equal("/f/n0000000000", await CreateAsync("/f/n?sequential=True"));
        Assert.Null(await shared.WithoutChangeAsync(() => CreateAsync("/b?sequential=maybe")));
        Assert.Null(await shared.WithoutChangeAsync(() => CreateAsync("/b?sequential&sequential=false")));
        foreach (var flag in (string[])["children", "acl", "history", "diff"])
            Assert.Equal(await server.AskAsync("/znodes/f"), await server.AskAsync($"/znodes/f?{flag}=false"));
        Assert.Contains("/f/n0", (await server.AskAsync("/znodes?history&recursive=1")).Text);
        Assert.DoesNotContain("/f/n0", (await server.AskAsync("/znodes?history&recursive=0")).Text);

        async Task<string?> CreateAsync(string path) =>
            (string?)JsonNode.Parse((await server.SendAsync($"POST /znodes{path}", new { })).Text)!["path"];
    }

    [Fact]
    public async Task A_full_port_closes_the_longest_idle_connection_and_serves_a_probe()
    {
        var (capacity, end) = (new PortCapacity(maxRequests: 1, maxConnections: 3), new TaskCompletionSource());
        Connection[] connections = [new(), new(), new(), new()];
        List<Task> pending = [.. connections[..3].Select(connection => capacity.ServeAsync(connection, _ => end.Task))];
        pending.Add(capacity.InvokeAsync(RequestOn(connections[0]), _ => end.Task));

        pending.Add(capacity.ServeAsync(connections[3], _ => end.Task));

        Assert.Equal([false, true, false, false], connections.Select(static connection => connection.IsAborted));
        Assert.Equal(429, await StatusAsync(RequestOn(connections[3])));
        Assert.Equal(200, await StatusAsync(RequestOn(connections[3], new HealthProbe())));
        end.SetResult();
        await Task.WhenAll(pending);
        Assert.Equal(200, await StatusAsync(RequestOn(connections[3])));

        async Task<int> StatusAsync(HttpContext http)
        {
            await capacity.InvokeAsync(http, static _ => Task.CompletedTask);
            return http.Response.StatusCode;
        }
    }

    private static DefaultHttpContext RequestOn(Connection connection, params object[] metadata)
    {
        var http = new DefaultHttpContext();
        http.Features.Set(connection.Features.GetRequiredFeature<LinkedListNode<ConnectionContext>>());
        http.SetEndpoint(new Endpoint(null, new EndpointMetadataCollection(metadata), null));
        return http;
    }
}
