using System.Net.Http.Json;
using Akka.Zab.Admin;
using Akka.Zab.Admin.Metrics;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;
using Akka.Zab.TestKit;
using Akka.Zab.ZooKeeper;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Tests;

/// <summary>The HTTP port of a server that is cut off from the others, and read-only.</summary>
[Trait("Tier", "System")]
public sealed class ReadOnlyHeaderTests
{
    [Fact]
    public async Task Only_the_answers_of_a_read_only_session_have_the_header()
    {
        await using var ensemble = await TestEnsemble.StartAsync(
            3, """akka.zab { read-only-mode = on, admin { host = "127.0.0.1", port = 0 } }""");
        var system = ensemble.SystemOf(3);
        await using var writer = await ZabClient.ConnectAsync(
            ensemble.ConnectionStringOf(1), new ZabClientOptions { SessionTimeout = TimeSpan.FromMinutes(1) });
        var zxid = (await writer.CreateAsync("/a", [])).Stat.ModifiedZxid;
        await using (var reader = await ZabClient.ConnectAsync(ensemble.ConnectionStringOf(3)))
            await reader.SyncAsync();
        using var metrics = new MetricsRegistry(3);
        await using var port = await AdminPort.OpenAsync(system, metrics, null);
        using var http = new HttpClient { BaseAddress = new Uri(port.Address), Timeout = Hang.Limit };
        ensemble.Partition(3);
        await Poll.UntilAsync(
            async () => (await FourLetterClient.AskAsync(ZooKeeperPort.Get(system).Endpoint, "srvr"))
                .Contains("read-only", StringComparison.Ordinal),
            Hang.Limit);

        string[] reads = ["", "?children", "?acl", "?history", $"?at={zxid}", "?since=0", "?children&since=0"];
        foreach (var query in reads) Assert.Equal((query, (200, true)), (query, await GetAsync($"a{query}")));
        Assert.Equal((200, true), await GetAsync($"a?since={zxid}&wait=1"));
        Assert.Equal((304, true), await GetAsync("a", ifNoneMatch: "*"));
        foreach (var query in (string[])["", "?children", "?acl", "?since=0"])
            Assert.Equal((query, (404, true)), (query, await GetAsync($"missing{query}")));
        using (var write = await http.PutAsJsonAsync("/znodes/a", new { text = "x" }))
            Assert.Equal(503, (int)write.StatusCode);

        // These long polls begin in the read-only session, but a session with full access answers them.
        var polls = Task.WhenAll(GetAsync($"a?since={zxid}"), GetAsync($"a?children&since={zxid}"));
        await GetAsync($"a?since={zxid}&wait=1");
        ensemble.Heal();
        await ensemble.WaitForLeaderAsync();
        await writer.SyncAsync();
        await writer.SetDataAsync("/a", [1]);
        await writer.CreateAsync("/a/child", []);
        Assert.Equal([(200, false), (200, false)], await polls);
        foreach (var query in reads) Assert.Equal((query, (200, false)), (query, await GetAsync($"a{query}")));
        Assert.Equal((404, false), await GetAsync("missing"));

        async Task<(int Status, bool IsMarked)> GetAsync(string path, string? ifNoneMatch = null)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"/znodes/{path}");
            if (ifNoneMatch is not null) request.Headers.Add("If-None-Match", ifNoneMatch);
            using var response = await http.SendAsync(request);
            var isMarked = response.Headers.TryGetValues("Zab-Read-Only", out var values) && values.Single() == "true";
            return ((int)response.StatusCode, isMarked);
        }
    }

    [Fact]
    public async Task A_long_poll_that_began_before_the_outage_has_the_header()
    {
        await using var ensemble = await TestEnsemble.StartAsync(1);
        await using var zab = await ZabClient.ConnectAsync(
            ensemble.ConnectionStringOf(1), new ZabClientOptions { SessionTimeout = TimeSpan.FromMinutes(1) });
        var response = new DefaultHttpContext().Response;

        await ReadOnlyHeader.TrackAsync(response, zab, async () =>
        {
            await ensemble.StopAsync(1);
            await Poll.UntilAsync(() => Task.FromResult(zab.State != ConnectionState.Connected), Hang.Limit);
            return "the state from before the outage";
        });

        Assert.True(ReadOnlyHeader.IsSet(response));
    }
}
