using Akka.Zab.Client;
using Akka.Zab.Sessions;

namespace Akka.Zab.Admin.Tests;

/// <summary>A server for tests that run in turn, use their own paths, and count no sessions or log entries.</summary>
public sealed class SharedAdminServer : IAsyncLifetime
{
    private int _lastPath;

    internal AdminServer Server { get; private set; } = null!;

    /// <summary>A client that is logged in as the superuser, <c>root:secret</c>.</summary>
    public ZabClient Root { get; private set; } = null!;

    /// <summary>Returns a path that no other test uses.</summary>
    public string NewPath() => $"/test{++_lastPath}";

    /// <summary>Runs an action, and asserts that it created, changed and deleted no znode.</summary>
    public async Task<T> WithoutChangeAsync<T>(Func<Task<T>> action)
    {
        var before = await StatsAsync("/");
        var result = await action();
        Assert.Equal(before, await StatsAsync("/"));
        return result;
    }

    public async Task InitializeAsync()
    {
        // The requests of all tests come from one address, and so count against one rate limit.
        Server = await AdminServer.StartAsync($"""
            akka.zab.acl.super-digest = "{DigestId.Of("root:secret"u8)}"
            akka.zab.admin.max-requests-per-second = 10000
            """, hasPages: true);
        Root = await ZabClient.ConnectAsync(Server.Clients);
        await Root.AddAuthAsync("digest", "root:secret"u8.ToArray());
    }

    public async Task DisposeAsync()
    {
        await Root.DisposeAsync();
        await Server.DisposeAsync();
    }

    private async Task<(string Path, Stat Stat)[]> StatsAsync(string path)
    {
        var page = await Root.GetChildrenPageAsync(path, null, 1000);
        var below = await Task.WhenAll(page.Names.Select(name => StatsAsync($"{path.TrimEnd('/')}/{name}")));
        return [(path, page.Stat), .. below.SelectMany(static stats => stats)];
    }

    [CollectionDefinition(nameof(SharedAdminServer))]
    public sealed class Definition : ICollectionFixture<SharedAdminServer>;
}
