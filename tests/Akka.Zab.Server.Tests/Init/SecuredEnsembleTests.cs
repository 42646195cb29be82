using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Server.Tests.Init;

/// <summary>Three servers from <c>zab init</c>, operated as the manual says. They have no plaintext port.</summary>
[Trait("Tier", "System")]
public sealed class SecuredEnsembleTests : IAsyncDisposable, IAsyncLifetime
{
    private const string NewSecret = "the-secret-after-the-rotation";

    private readonly SecuredEnsemble _servers = new();

    public ValueTask DisposeAsync() => _servers.DisposeAsync();

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [Fact]
    public async Task The_secret_is_rotated_by_rolling_restarts_while_a_client_writes_and_keeps_its_session()
    {
        await _servers.StartAsync();
        await using var client = await ZabClient.ConnectAsync(
            _servers.Hosts,
            new ZabClientOptions
            {
                Tls = _servers.Tls("clients/app.p12"),
                SessionTimeout = TimeSpan.FromSeconds(40),
                ConnectTimeout = Hang.Limit,
            });
        await client.CreateAsync("/alive", [], CreateMode.Ephemeral, [new Acl(Permissions.All, "x509", "CN=app")]);
        var session = client.SessionId;
        using var done = new CancellationTokenSource();
        var writing = WriteAsync(client, done.Token);
        Assert.Equal(HttpStatusCode.OK, await GetAsync("/metrics", "prometheus", "monitoring"));
        Assert.Equal(HttpStatusCode.Forbidden, await GetAsync("/znodes/", "prometheus", "monitoring"));
        Assert.Equal(HttpStatusCode.OK, await GetAsync("/znodes/alive", "admin", "admin"));
        Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync("/metrics", "admin", "monitoring"));

        var old = Regex.Match(File.ReadAllText(PathOf("server-1/zab.conf")), " secret = \"(.+)\"").Groups[1].Value;
        foreach (var (secret, accepted) in ((string, string)[])[(old, NewSecret), (NewSecret, old), (NewSecret, "")])
        {
            foreach (var id in SecuredEnsemble.Ids)
            {
                await AsAdminAsync(CanStopLoop.Around($"$ZAB status --can-stop {id}"));
                _servers[id].Terminate();
                Assert.Equal(0, await _servers[id].ExitAsync());
                Assert.DoesNotContain("secret differs", _servers[id].Output);
                await _servers.KillAsync(id);
                if (id == 1 && secret == old) await AsAdminAsync("! $ZAB status --can-stop 2");
                // With server 2 down, this write needs two servers that are at different steps.
                await CreateAsync(client).WaitAsync(Hang.Limit);
                File.AppendAllText(
                    PathOf($"server-{id}/zab.conf"),
                    $"akka.zab {{ secret = \"{secret}\", accepted-secret = \"{accepted}\" }}\n");
                await _servers.StartAsync(id);
            }
        }

        await done.CancelAsync();
        var acknowledged = await writing.WaitAsync(Hang.Limit);
        Assert.NotEmpty(acknowledged);
        Assert.All(await Task.WhenAll(acknowledged.Select(path => client.ExistsAsync(path))), stat => Assert.NotNull(stat));
        Assert.Equal((session, session), (client.SessionId, (await client.ExistsAsync("/alive"))?.EphemeralOwner ?? 0));
        await AssertIsolationAsync(client);
        Assert.NotEmpty(Directory.GetFiles(PathOf("server-1/backups"), "*.zab", SearchOption.AllDirectories));
    }

    /// <summary>Runs the page's ACL commands, after which an application that names no ACL is protected.</summary>
    private async Task AssertIsolationAsync(ZabClient other)
    {
        await AsAdminAsync("$ZAB get /alive");
        await _servers.CloseRootAsync();
        await using var orders = await ZabClient.ConnectAsync(
            $"127.0.0.1:{_servers.ClientPort}/orders",
            new ZabClientOptions { Tls = _servers.Tls("clients/orders.p12") });
        await new ZabQueue(orders, "/queue").EnqueueAsync([1]);
        await orders.CreatePathAsync("/leases");
        await using var hold = await new ZabMutex(orders, "/lock").AcquireAsync();
        var item = Assert.Single((await orders.GetChildrenAsync("/queue/items")).Names);
        var node = Assert.Single((await orders.GetChildrenAsync("/lock")).Names);

        await other.SyncAsync();
        await Assert.ThrowsAsync<NoAuthException>(() => other.GetDataAsync($"/orders/queue/items/{item}"));
        await Assert.ThrowsAsync<NoAuthException>(() => other.DeleteAsync($"/orders/lock/{node}"));
        await Assert.ThrowsAsync<NoAuthException>(() => other.CreateAsync("/orders/leases/a", []));
        await Assert.ThrowsAsync<NoAuthException>(() => other.CreateAsync("/leases", []));
    }

    private static async Task<List<string>> WriteAsync(ZabClient client, CancellationToken done)
    {
        var acknowledged = new List<string>();
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!done.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
            acknowledged.Add(await CreateAsync(client));
        return acknowledged;
    }

    private static async Task<string> CreateAsync(ZabClient client)
    {
        while (true)
        {
            try
            {
                return (await client.CreateAsync("/write-", [], CreateMode.PersistentSequential)).Path;
            }
            catch (ConnectionLossException)
            {
                // The client's own server was stopped.
            }
        }
    }

    private string PathOf(string file) => _servers.PathOf(file);

    private async Task AsAdminAsync(string script)
    {
        await using var shell = ZabProcess.StartScript("", $". \"{PathOf("admin/env.sh")}\" && {script}");
        Assert.True(await shell.ExitAsync() == 0, shell.Output);
    }

    private async Task<HttpStatusCode> GetAsync(string path, string user, string passwordFolder)
    {
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = _servers.Tls(null), UseProxy = false });
        var password = File.ReadAllText(PathOf($"{passwordFolder}/password")).Trim();
        http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));
        using var response = await http.GetAsync($"https://127.0.0.1:{_servers.HttpPort}{path}");
        return response.StatusCode;
    }
}
