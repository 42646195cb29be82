using System.Security.Claims;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Configuration;
using Akka.Event;
using Akka.Zab.Admin.Security;
using Akka.Zab.Client;
using Akka.Zab.Pages.Frame;
using Akka.Zab.Sessions;
using Microsoft.AspNetCore.Components.Authorization;

namespace Akka.Zab.Admin.Tests;

/// <summary>What each role may do on the HTTP port and in the console, and what is logged.</summary>
[Trait("Tier", "System")]
public sealed class RoleTests
{
    private static readonly string _settings = $$"""
        akka.zab.acl.super-digest = "{{Id("root")}}"
        akka.zab.admin {
          max-requests-per-second = 10000
          users = ["{{Id("mon")}}", "{{Id("reader")}}", "{{Id("op")}}", "{{Id("other")}}"]
          roles { monitor = ["digest:mon", "digest:op"], read = ["digest:reader"], operate = ["digest:op"] }
        }

        """;

    private sealed class Login(AdminServer server, string credentials) : AuthenticationStateProvider
    {
        public override Task<AuthenticationState> GetAuthenticationStateAsync() =>
            Task.FromResult(new AuthenticationState(new ClaimsPrincipal(
                new CallerIdentity(
                    new CallerResolver(server.Pages.Member.Settings, Exposure.Loopback)
                        .Resolve("127.0.0.1:1", null, $"digest {credentials}")))));
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("akka.zab.admin.default-role = none", 0)]
    public async Task Each_role_includes_the_lower_ones_and_nothing_more(string more, int byDefault)
    {
        await using var server = await AdminServer.StartAsync(_settings + more, hasPages: true);
        string[][] levels =
        [
            ["GET /metrics", "GET /commands/mntr"],
            ["GET /znodes", "GET /commands/dump", "GET /commands/wchp", "GET /tree", "GET /_blazor/initializers"],
            ["GET /commands/srst", "HEAD /commands/crst", "GET /commands/stmk?traceMask=1", "POST /commands/shed"],
        ];
        (string Login, int Levels, int Refusal)[] callers =
        [
            ("mon:pw", 1, 403), ("reader:pw", 2, 403), ("op:pw", 3, 403), ("root:pw", 3, 403), ("other:pw", byDefault, 403),
            ("op:typo", 0, 401), ("root:typo", 0, 401), ("unlisted:pw", byDefault, 401), ("", byDefault, 401),
        ];

        await AssertRefusalsHaveNoEffectAsync(server, callers);
        foreach (var (login, allowed, refusal) in callers)
        {
            foreach (var (request, level) in levels.SelectMany(static (requests, level) => requests.Select(request => (request, level))))
            {
                var (status, _) = await server.SendAsync(request, new { percentage = 0 }, ("Authorization", $"digest {login}"));
                Assert.Equal((login, request, level < allowed ? 200 : refusal), (login, request, status));
            }
        }
    }

    [Theory]
    [InlineData("roles.read = [reader]", "digest:USER")]
    [InlineData("roles.read = [\"digest:reader:hunter2\"]", "without a hash")]
    [InlineData("roles.read = [\"x509:\"]", "x509:SUBJECT")]
    [InlineData("roles.monitor = [\"digest:mo\"]", "not in akka.zab.admin.users")]
    [InlineData("default-role = admin", "none, monitor, read or operate")]
    [InlineData("secure = off", "auto or on")]
    public void Invalid_settings_are_refused(string setting, string expected)
    {
        var error = Assert.Throws<ConfigurationException>(
            () => ZabSettings.Read(ConfigurationFactory.ParseString($"{_settings}akka.zab.admin.{setting}")));

        Assert.Contains(expected, error.Message);
        Assert.DoesNotContain("hunter2", error.Message);
    }

    [Fact]
    public async Task Console_actions_need_the_role_operate()
    {
        await using var server = await AdminServer.StartAsync(_settings);
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        await zab.CreateAsync("/mine", [], CreateMode.Ephemeral);
        var reader = new Visitor(server.Pages, new Login(server, "reader:pw"));

        Assert.Contains("needs the role operate", (await reader.TryEndAsync(zab.SessionId))?.Message);
        Assert.Contains(
            "needs the role operate",
            (await reader.TryOperateAsync("delete", static own => own.DeleteAsync("/mine")))?.Message);
        Assert.NotNull(await zab.ExistsAsync("/mine"));
        Assert.Null(await new Visitor(server.Pages, new Login(server, "op:pw")).TryEndAsync(zab.SessionId));
        Assert.StartsWith("Unverified login: bob.", new Visitor(server.Pages, new Login(server, "bob:any")).LoginStatus);
    }

    [Fact]
    public async Task Failed_logins_and_actions_are_logged_without_passwords_or_forged_entries()
    {
        await using var server = await AdminServer.StartAsync(_settings + "akka.loglevel = INFO\nakka.zab.log.audit = on");
        var entries = Channel.CreateUnbounded<string>();
        var system = server.Pages.System;
        system.EventStream.Subscribe(
            system.ActorOf(actor => actor.Receive<LogEvent>((entry, _) => entries.Writer.TryWrite($"{entry.Message}"))), typeof(LogEvent));
        using var timeout = new CancellationTokenSource(Hang.Limit);

        await server.AskAsync("/metrics", ("Authorization", "digest op:hunter2"));
        await ExpectAsync("ip=127.0.0.1\toperation=login\tresult=failure\tlogin=op", "wrong password for op");
        await server.AskAsync("/commands/srst", ("Authorization", "digest hunter2:op"));
        await ExpectAsync("unknown user");
        await server.AskAsync("/znodes/a%0Ab", ("Authorization", "digest mon:pw"));
        await ExpectAsync("Refused for digest:mon");
        await server.SendAsync("POST /commands/shed", new { percentage = 5 }, ("Authorization", "digest op:pw"));
        await ExpectAsync("user=op\tip=127.0.0.1\toperation=shed_connections 5%\tresult=success", "Operator action by digest:op");

        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        foreach (var credentials in (string[])["hunter2", "root:hunter2", "ro\not:pw", "a,root:pw"])
            await zab.AddAuthAsync("digest", Encoding.UTF8.GetBytes(credentials));
        await zab.SetAclAsync("/", [new Acl(Permissions.All, "digest", DigestId.Of("hunter2"u8))]);
        await ExpectAsync("result=failure\tlogin=root", "user=127.0.0.1,a%2Croot\t");

        async Task ExpectAsync(params string[] texts)
        {
            for (var found = 0; found < texts.Length;)
            {
                var entry = await entries.Reader.ReadAsync(timeout.Token);
                Assert.DoesNotMatch("hunter2|\n", entry);
                if (entry.Contains(texts[found], StringComparison.Ordinal)) found++;
            }
        }
    }

    private static async Task AssertRefusalsHaveNoEffectAsync(AdminServer server, (string, int, int)[] callers)
    {
        var root = ("Authorization", "digest root:pw");
        await using var zab = await ZabClient.ConnectAsync(server.Clients);
        var stat = (await zab.CreateAsync("/a", "merger"u8.ToArray())).Stat;
        await zab.CreateAsync("/merger", [], CreateMode.Ephemeral);
        var before = await StateAsync();
        (int Level, string Line)[] requests =
        [
            (0, "GET /metrics"), (1, "GET /znodes/a"), (1, "GET /tree?at=/a"), (1, "GET /commands/dump"),
            (1, "PUT /znodes/a"), (1, "POST /znodes/a/b"), (1, "DELETE /znodes/a"),
            (2, "GET /commands/stmk?traceMask=7"), (2, "POST /commands/shed"), (3, "GET /commands/snapshot"),
        ];

        foreach (var (login, allowed, _) in callers)
        {
            foreach (var (level, line) in requests.Where(request => request.Level >= allowed && login != "root:pw"))
            {
                object body = level == 2 ? new { percentage = 100 } : new { text = "new" };
                var (status, text) = await server.SendAsync(line, body, ("Authorization", $"digest {login}"));
                Assert.True(status is 401 or 403, $"{line} as {login} got {status}.");
                Assert.DoesNotContain("merger", text);
            }
        }

        Assert.Equal(stat, await zab.ExistsAsync("/a"));
        Assert.Equal(before, await StateAsync());

        // A client whose connection was shed would reconnect from another port.
        async Task<(string TraceMask, string Client)> StateAsync()
        {
            var connections = JsonNode.Parse((await server.AskAsync("/commands/cons", root)).Text)!["connections"]!;
            var own = connections.AsArray().Single(one => (long?)one!["session_id"] == zab.SessionId)!;
            return ((await server.AskAsync("/commands/gtmk", root)).Text, own["remote_socket_address"]!.ToString());
        }
    }

    private static string Id(string user) => DigestId.Of(Encoding.UTF8.GetBytes($"{user}:pw"));
}
