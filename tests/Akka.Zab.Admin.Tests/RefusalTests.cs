using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Admin.Tests;

/// <summary>What a server answers and logs when it refuses one client.</summary>
[Trait("Tier", "System")]
public sealed class RefusalTests
{
    private readonly ConcurrentQueue<string> _log = new();

    [Fact]
    public async Task A_body_that_is_not_Unicode_is_a_bad_request()
    {
        await using var server = await AdminServer.StartAsync(
            $"akka.zab.acl.super-digest = \"{DigestId.Of("root:secret"u8.ToArray())}\"");
        server.Http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", "digest root:secret");
        string[] bodies =
        [
            """{"text": "café"}""", """{"café": ""}""", """{"text": "\ud800"}""", """{"base64": "\ud800é"}""",
            """{"acl": [{"permissions": "r", "scheme": "digest", "id": "é"}]}""",
            """{"percentage": 0, "percentage": 0}""",
        ];

        foreach (var path in (string[])["/znodes/a", "/commands/shed"])
        {
            foreach (var body in bodies)
            {
                using var content = new StringContent(body, Encoding.Latin1, "application/json");
                using var response = await server.Http.PostAsync(path, content);
                Assert.Equal((path, body, HttpStatusCode.BadRequest), (path, body, response.StatusCode));
            }
        }
        Assert.Equal(HttpStatusCode.NotFound, (await server.AskAsync("/znodes/a")).Status);
    }

    [Fact]
    public async Task A_host_name_with_invalid_Punycode_is_a_bad_request()
    {
        await using var server = await AdminServer.StartAsync();

        foreach (var path in (string[])["/znodes/", "/health", "/unknown"])
        {
            using var socket = new System.Net.Sockets.TcpClient();
            await socket.ConnectAsync(IPAddress.Loopback, server.Address.Port);
            await socket.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: xn--\r\n\r\n"));
            using var response = new StreamReader(socket.GetStream());
            Assert.Equal("HTTP/1.1 400 Bad Request", await response.ReadLineAsync().WaitAsync(Hang.Limit));
        }
    }

    [Fact]
    public async Task Forwarded_headers_admit_only_the_origin_of_a_listed_name()
    {
        await using var server = await StartAsync("akka.zab.admin.names = [ui.example]");
        (string Origin, string Host, string Scheme, bool IsAccepted)[] requests =
        [
            ("https://ui.example:9443", "ui.example:9443", "", true),
            ("https://ui.example", "UI.example:443", "https", true),
            ("http://ui.example", "ui.example", "", true),
            ("http://ui.example", "ui.example", "https", false),
            ("https://ui.example:9444", "ui.example:9443", "", false),
            ("https://ui.example:9443", "ui.example", "", false),
            ("https://other.example", "ui.example", "", false),
            ("https://other.example", "other.example", "", false),
            ("http://localhost:3000", "localhost:3000", "", false),
        ];

        foreach (var request in requests)
        {
            var (status, _) = await server.AskAsync(
                "/commands", ("Origin", request.Origin), ("X-Forwarded-Host", request.Host),
                ("X-Forwarded-Proto", request.Scheme));
            Assert.Equal((request, request.IsAccepted ? 200 : 403), (request, (int)status));
        }
        var rebound = await server.AskAsync("/commands", ("Host", "other.example"), ("X-Forwarded-Host", "ui.example"));
        Assert.Equal(HttpStatusCode.Forbidden, rebound.Status);
        await LoggedAsync("127.0.0.1 .*another site");
    }

    [Fact]
    public async Task Lasting_refusals_are_logged_once_with_their_cause()
    {
        await using var server = await StartAsync(
            "akka.zab { client-port.max-reply = 2KiB }");
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        foreach (var path in (string[])["/a", "/b"])
        {
            await zab.CreateAsync(path, []);
            await zab.CreateAsync($"/zookeeper/quota{path}", []);
            await zab.CreateAsync(
                $"/zookeeper/quota{path}/zookeeper_limits", "count=-1,bytes=-1=;byteHardLimit=1"u8.ToArray());
        }
        for (var i = 0; i < 3; i++) await zab.CreateAsync($"/{i}{new string('x', 1000)}", []);

        for (var i = 0; i < 3; i++) await RefusedAsync(zab.CreateAsync($"/a/{i}", [1, 2]));
        await RefusedAsync(zab.MultiAsync([new SetData("/a", []), new SetData("/b", [1, 2])]));
        await RefusedAsync(zab.GetChildrenAsync("/"));
        await RefusedAsync(zab.ReconfigureAsync([], [2]));
        await RefusedAsync(zab.AddAuthAsync("unknown", [1]));

        await LoggedAsync("127.0.0.1.*reconfig is off");
        await LoggedAsync("127.0.0.1.*max-reply");
        await LoggedAsync("127.0.0.1.*scheme is unknown");
        await LoggedAsync("hard quota of /a refuses");
        await LoggedAsync("hard quota of /b refuses");

        static Task RefusedAsync(Task request) => Assert.ThrowsAnyAsync<ZabException>(() => request);
    }

    [Fact]
    public async Task A_dead_metrics_collector_is_logged_and_so_is_its_return()
    {
        using var folder = new TestFolder("collector");
        var config = Path.Combine(folder.FullName, "zab.conf");
        File.WriteAllText(config, "akka.zab.client-port { host = \"127.0.0.1\", port = 0 }");
        using var collector = new MetricsCollector(isListening: false);
        await using (var zab = ZabProcess.StartWith(
            collector.Variables, "server", "--config", config, "--data", folder.FullName))
        {
            Assert.Contains(new Uri(collector.Address).Authority, await zab.LineAsync("Metrics cannot be exported"));
            collector.Listen();
            await collector.ReceiveAsync(Hang.Limit);
            await zab.LineAsync("Metrics are exported again");
        }
    }

    private async Task<AdminServer> StartAsync(string settings)
    {
        var server = await AdminServer.StartAsync(settings);
        var system = server.Pages.System;
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Recorder(_log))), typeof(Warning));
        return server;
    }

    private async Task LoggedAsync(string pattern) => Assert.Single(await Poll.ForAsync(
        () => Task.FromResult(_log.Where(line => Regex.IsMatch(line, pattern)).ToArray()),
        static lines => lines.Length > 0, Hang.Limit));

    private sealed class Recorder(ConcurrentQueue<string> log) : UntypedActor
    {
        protected override void OnReceive(object message) => log.Enqueue($"{((Warning)message).Message}");
    }
}
