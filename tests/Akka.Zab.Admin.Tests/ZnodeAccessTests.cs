using System.Text.RegularExpressions;
using Akka.Zab.Admin.Security;
using Akka.Zab.Admin.Znodes;
using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Admin.Tests;

/// <summary>A request for a znode that its caller may not make changes and discloses nothing.</summary>
[Trait("Tier", "System"), Collection(nameof(SharedAdminServer))]
public sealed class ZnodeAccessTests(SharedAdminServer shared)
{
    private const string Secret = "merger";

    private static readonly string _alice = DigestId.Of("alice:pw"u8);
    private static readonly Acl[] _private = [new(Permissions.All, "digest", _alice)];
    private static readonly (string, string) _asAlice = ("Authorization", "digest alice:pw");

    private readonly string _path = shared.NewPath();

    [Theory]
    [InlineData("/?sequential", "0000000000"), InlineData("//?sequential", "0000000000"), InlineData("/a/", "a")]
    public async Task A_slash_before_the_sequence_number_stays(string suffix, string child)
    {
        await shared.Root.CreateAsync(_path, []);

        await shared.Server.SendAsync($"POST /znodes{_path}{suffix}", new { });

        Assert.Equal([child], (await shared.Root.GetChildrenAsync(_path)).Names);
    }

    [Theory]
    [InlineData("", ""), InlineData("?sequential", "0000000000")]
    public async Task A_new_znode_gets_the_ACL_of_its_request(string query, string suffix)
    {
        await shared.Root.CreateAsync(_path, []);
        var body = new { acl = new[] { new { permissions = "cdrwa", scheme = "digest", id = _alice } } };

        await shared.Server.SendAsync($"POST /znodes{_path}/a{query}", body);

        Assert.Equal(_private, (await shared.Root.GetAclAsync($"{_path}/a{suffix}")).Acl);
    }

    [Theory]
    [InlineData("Authorization", "")]
    [InlineData("Authorization", "digest alice:typo")]
    [InlineData("Authorization", "Bearer YWxpY2U6cHc=")]
    [InlineData("Authorization", "Basic alice:pw")]
    [InlineData("If-Match", "*")]
    public async Task The_ACL_refuses_every_kind_of_request(string header, string value)
    {
        await CreateAsync(_private);

        await AssertAllRefusedAsync(403, (header, value));
    }

    [Theory]
    [InlineData("Authorization", "digest root:typo", 401)]
    [InlineData("Host", "other.example", 403)]
    [InlineData("Origin", "http://other.example", 403)]
    [InlineData("Sec-Fetch-Site", "cross-site", 403)]
    public async Task A_wrong_password_or_another_site_reaches_no_open_znode(string header, string value, int status)
    {
        await CreateAsync(null);

        await AssertAllRefusedAsync(status, (header, value));
    }

    [Fact]
    public async Task A_password_grants_nothing_after_a_logout()
    {
        await CreateAsync(_private);
        (string, string)[] headers =
            [("Authorization", "digest root:secret"), ("Cookie", $"zab-logout-{shared.Server.Address.Port}=1")];

        await AssertAllRefusedAsync(403, headers);
        var (status, text) = await shared.Server.AskAsync("/commands/snapshot", headers);
        Assert.Equal((403, "You are logged out. <a href=\"/login\">Log in</a>\n"), ((int)status, text));
    }

    [Fact]
    public async Task A_reader_sees_no_password_hash()
    {
        var before = (await shared.Root.CreateAsync(shared.NewPath(), [])).Stat.CreatedZxid;
        await CreateAsync([.. _private, new Acl(Permissions.Read, "world", "anyone")]);

        foreach (var query in (string[])["acl", "acl&at=now", $"diff&from=0x{before:x}"])
            Assert.Contains("\"alice:x\"", (await shared.Server.AskAsync($"/znodes{_path}?{query}")).Text);
    }

    [Fact]
    public async Task A_conflict_changes_nothing()
    {
        await CreateAsync(null);
        await shared.Root.CreateAsync($"{_path}/e", [], CreateMode.Ephemeral);

        foreach (var line in (string[])[$"POST /znodes{_path}", $"DELETE /znodes{_path}", $"POST /znodes{_path}/e/a"])
            await AssertRefusedAsync(409, line, new { text = "new" });
    }

    [Theory]
    [InlineData("ip", "127.0.0.2", "127.0.0.3:1", "CN=app")]
    [InlineData("x509", "CN=app", "127.0.0.2:1", "CN=other")]
    [InlineData("x509", "CN=app", "127.0.0.2:1", null)]
    public async Task Another_address_or_certificate_gets_its_own_session(
        string scheme, string id, string remote, string? certificate)
    {
        await CreateAsync([.. _private, new Acl(Permissions.All, scheme, id)]);

        await ReadAsync(new Caller("127.0.0.2:1", "CN=app", null));

        await Assert.ThrowsAsync<NoAuthException>(() => ReadAsync(new Caller(remote, certificate, null)));

        Task ReadAsync(Caller caller) => shared.Server.Pages.Sessions.UseAsync(caller, zab => zab.GetDataAsync(_path));
    }

    [Fact]
    public async Task A_caller_beyond_the_session_limit_is_refused_until_a_session_expires()
    {
        var port = shared.Server.Pages;
        await using var sessions = new CallerSessions(
            port.System, await port.Member.Actors, port.Member.Settings, port.Security);
        // An operation that is in flight keeps its session from being closed as idle.
        var (end, pending) = (new TaskCompletionSource<bool>(), new List<Task>());
        for (var i = 0; i < 100; i++)
        {
            pending.Add(sessions.UseAsync(CallerOf(i), _ => end.Task));
            await sessions.UseAsync(CallerOf(i), Task.FromResult);
        }

        await shared.WithoutChangeAsync(() => Assert.ThrowsAsync<ThrottledException>(WriteAsync));

        await Assert.ThrowsAsync<SessionExpiredException>(
            () => sessions.UseAsync<bool>(CallerOf(0), static _ => throw new SessionExpiredException()));
        await WriteAsync();
        end.SetResult(true);
        await Task.WhenAll(pending);

        Task WriteAsync() => sessions.UseAsync(CallerOf(100), zab => zab.CreateAsync(_path, []));

        static Caller CallerOf(int number) => new("127.0.0.1:1", $"CN={number}", null);
    }

    /// <summary>Creates a znode with the secret as its data and as a child's name, and reads it as alice.</summary>
    private async Task CreateAsync(Acl[]? acl)
    {
        await shared.Root.CreateAsync(_path, "merger"u8.ToArray(), acl: acl);
        foreach (var name in (string[])[Secret, "leaf"]) await shared.Root.CreateAsync($"{_path}/{name}", []);
        Assert.Contains(Secret, (await shared.Server.AskAsync($"/znodes{_path}", _asAlice)).Text);
    }

    private async Task AssertAllRefusedAsync(int status, params (string, string)[] headers)
    {
        var (url, data) = ($"/znodes{_path}", new { text = "new" });
        string[] reads = ["", "acl", "children", "since=0", "children&since=0", "at=now", "children&at=now"];
        foreach (var query in reads) await AssertRefusedAsync(status, $"GET {url}?{query}", data, headers);
        await AssertRefusedAsync(status, $"PUT {url}", data, headers);
        await AssertRefusedAsync(status, $"DELETE {url}/leaf", data, headers);
        await AssertRefusedAsync(headers is [("If-Match", _)] ? 412 : status, $"POST {url}/new", data, headers);
        var open = new { acl = new[] { new { permissions = "cdrwa", scheme = "world", id = "anyone" } } };
        await AssertRefusedAsync(status, $"PUT {url}", open, headers);
        Assert.DoesNotContain(Secret, (await shared.Server.AskAsync($"{url}?history&recursive", headers)).Text);
    }

    private async Task AssertRefusedAsync(int expected, string line, object body, params (string, string)[] headers)
    {
        var (status, text) = await shared.WithoutChangeAsync(() => shared.Server.SendAsync(line, body, headers));
        Assert.Equal((line, expected), (line, status));
        Assert.DoesNotContain(Secret, text);
        Assert.DoesNotContain(_alice, Regex.Unescape(text));
    }
}
