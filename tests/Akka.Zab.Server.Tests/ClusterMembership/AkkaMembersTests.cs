using System.Text;
using System.Text.Json.Nodes;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Tests.Admin;
using Akka.Zab.Sessions;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary><c>zab members --akka</c>, and the same list in the console.</summary>
public sealed class AkkaMembersTests
{
    private const string Local = "127.0.0.1:1";
    private const string Remote = "192.0.2.1:1";
    private const string Closed = "admin.default-role = none";

    private static readonly string Users = $"akka.zab.admin.users = [\"{DigestId.Of("ann:pw"u8)}\"]";

    [Fact]
    [Trait("Tier", "System")]
    public async Task The_command_and_the_console_list_the_members_to_a_reader()
    {
        await using var outside = await AdminServer.StartAsync();
        await using var server = await AdminServer.StartAsync(
            $$"""
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            akka.cluster.roles = [web, "<b>\u001b"]
            akka.zab.admin { default-role = monitor, roles.read = ["digest:ann"] }
            {{Users}}
            """,
            hasPages: true);
        var cluster = Cluster.Cluster.Get(server.Pages.System);
        var reader = AkkaClusterReader.Of(server.Pages.System);
        cluster.Join(cluster.SelfAddress);
        await Poll.ForAsync(
            () => Task.FromResult(reader.Read()), all => all is [{ Status: "Up" }], TimeSpan.FromMinutes(1));

        var none = await ListAsync(outside.Clients, "--json");
        Assert.Equal((0, "[]"), (none.ExitCode, none.Output.Trim()));
        Assert.Contains("--seed-nodes-for", none.Errors);

        var refused = await ListAsync(server.Clients);
        Assert.Equal((1, ""), (refused.ExitCode, refused.Output));
        Assert.Contains("the role read", refused.Errors);

        var table = await ListAsync($"{outside.Clients},{server.Clients}/missing", "--auth", "ann:pw");
        Assert.Contains($@"{cluster.SelfAddress}  <b>\u001b,web  Up      reachable", table.Output);

        reader.UseHeartbeats(static _ => true);
        var json = await ListAsync(server.Clients, "--auth", "ann:pw", "--json");
        var expected = $$"""
            [{ "address": "{{cluster.SelfAddress}}", "roles": ["<b>\u001b", "web"],
               "status": "Up", "reachable": false }]
            """;
        Assert.Equal($"{JsonNode.Parse(expected)}", $"{JsonNode.Parse(json.Output)}");

        var (_, page) = await server.AskAsync("/", ("Accept", "text/html"), ("Authorization", "digest ann:pw"));
        Assert.Matches($"(?s)akka-members.*{cluster.SelfAddress}.*&lt;b&gt;.*web.*>Up<.*Unreachable", page);
    }

    [Theory]
    [InlineData(true, "", Local, null, null)]
    [InlineData(false, "", Remote, null, null)]
    [InlineData(false, "admin.secure = on", Local, null, null)]
    [InlineData(false, "admin.host = \"0.0.0.0\"", Local, null, null)]
    [InlineData(false, Closed, Local, null, null)]
    [InlineData(true, "four-letter-words = [dump]", Remote, null, null)]
    [InlineData(true, "", Remote, null, "ann:pw")]
    [InlineData(false, "", Remote, null, "ann:wrong")]
    [InlineData(false, "admin.roles.monitor = [\"digest:ann\"]", Local, null, "ann:pw")]
    [InlineData(false, Closed, Remote, "CN=app", null)]
    [InlineData(true, Closed, Remote, "CN=admin", null)]
    [InlineData(true, Closed + ", admin.roles.read = [\"x509:CN=app\"]", Remote, "CN=app", null)]
    public void The_permission_is_that_for_sessions(
        bool isAllowed, string hocon, string remote, string? certificate, string? login)
    {
        var settings = ZabSettings.Read(
            ConfigurationFactory.ParseString($"{Users}\nakka.zab {{ server-id = 1, data-dir = unused\n{hocon} }}"),
            "zab");
        var who = ClientIdentities.Of(remote, certificate, "CN=admin");
        if (login is not null) who = ClientIdentities.With(who, Encoding.UTF8.GetBytes(login), "");

        Assert.Equal(isAllowed, SessionListing.IsAllowed(settings, who));
    }

    [Theory]
    [InlineData("members --json", "Required command was not provided.")]
    [InlineData("members --akka false --akka false", "There is no command false.")]
    [InlineData("members --servers a:1 remove 3", "Put --servers after \"remove\".")]
    [InlineData("members --akka remove 3", "--akka cannot be used with \"remove\".")]
    public void No_option_is_ignored(string line, string error) =>
        Assert.Equal([error], UsageErrors.Of(ZabCommand.Create().Parse(line)));

    [Fact]
    public void The_option_is_completed() =>
        Assert.Contains("--akka", ZabCommand.Create().Parse("members --ak").GetCompletions().Select(one => one.Label));

    [Fact]
    public void A_server_without_the_operation_is_explained() => Assert.Contains(
        "Apache ZooKeeper, or Akka.Zab 0.7",
        Assert.Throws<RefusedException>(() => AkkaMembersOption.MembersOf(new ErrorReply(ZabError.Unimplemented)))
            .Message);

    private static Task<(int ExitCode, string Output, string Errors)> ListAsync(string servers, params string[] more) =>
        InProcessCommand.RunAsync(["members", "--akka", "--servers", servers, .. more]);
}
