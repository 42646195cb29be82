using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Client.Subtrees;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Lasting state in a znode which a lock below it has made a container.</summary>
public class ContainerTests(ContainerTests.SweepingServer server) : IClassFixture<ContainerTests.SweepingServer>
{
    public static TheoryData<string> Recipes => ["value", "counter", "barrier"];

    [Theory]
    [MemberData(nameof(Recipes))]
    public async Task State_outlasts_a_lock_below_it(string recipe)
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());
        await using (await new ZabMultiLock(zab, ["/orders/42/lock", "/unused/42/lock"]).AcquireAsync())
            await Task.WhenAll(WriteAsync(recipe, zab, "/orders/42"), WriteAsync(recipe, zab, "/orders/42"));

        await OneServer.UntilAsync(async () => await zab.ExistsAsync("/unused") is null);

        Assert.Equal(["zab-keep"], (await zab.GetChildrenAsync("/orders/42")).Names);
        if (recipe == "counter") Assert.Equal(2, await new ZabCounter(zab, "/orders/42").GetAsync());
    }

    [Fact]
    public async Task A_plain_write_outlasts_a_lock_below_it_until_its_data_is_cleared()
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());
        await using (await new ZabMultiLock(zab, ["/orders/42/lock", "/unused/42/lock"]).AcquireAsync())
            await zab.SetOrCreateAsync("/orders/42", [7]);

        await OneServer.UntilAsync(async () => await zab.ExistsAsync("/unused") is null);

        Assert.Equal([7], (await zab.GetDataAsync("/orders/42")).Data);
        await zab.SetDataAsync("/orders/42", []);
        await OneServer.UntilAsync(async () => await zab.ExistsAsync("/orders") is null);
    }

    [Fact]
    public async Task The_path_of_an_upgraded_lock_is_deleted()
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());

        await using (var reader = await new ZabSharedLock(zab, "/locks/42").AcquireUpgradeableAsync())
            await reader.UpgradeAsync();

        await OneServer.UntilAsync(async () => await zab.ExistsAsync("/locks") is null);
    }

    [Fact]
    public async Task A_container_with_written_data_is_exported_as_persistent()
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());
        await using var hold = await new ZabMutex(zab, "/orders/42/lock").AcquireAsync();
        await zab.SetDataAsync("/orders/42", [7]);

        var export = await SubtreeExport.ReadAsync(zab, "/orders");

        Assert.Equal(
            [ZnodeType.Container, ZnodeType.Persistent, ZnodeType.Container],
            export.Znodes.Take(3).Select(static znode => znode.Type));
    }

    [Fact]
    public async Task A_value_at_a_groups_path_adds_no_member()
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());
        var group = new ZabGroup(zab, "/g");
        await using var member = await group.JoinAsync("a");

        await WriteAsync("value", zab, "/g");

        Assert.NotNull(await zab.ExistsAsync("/g/zab-keep"));
        Assert.Equal("a", Assert.Single(await group.GetMembersAsync()).Name);
        Assert.Equal("a", Assert.Single(await group.WatchAsync().FirstAsync()).Name);
        var other = new ZabGroup(zab, "/other");
        await using var namesake = await other.JoinAsync("zab-keep");
        Assert.Single(await other.GetMembersAsync());
    }

    [Fact]
    public async Task More_first_writes_than_a_connection_has_history_queries_are_all_kept()
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());
        var paths = Enumerable.Range(0, 80).Select(static i => $"/{i}").ToList();
        await Task.WhenAll(paths.Select(path => zab.CreatePathAsync(path, CreateMode.Container)));

        await Task.WhenAll(paths.Select(path => WriteAsync("value", zab, path)));

        Assert.DoesNotContain(null, await Task.WhenAll(paths.Select(path => zab.ExistsAsync(path + "/zab-keep"))));
    }

    [Theory]
    [MemberData(nameof(Recipes))]
    public async Task A_persistent_znode_gets_no_child(string recipe)
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());
        await zab.CreatePathAsync("/existing/child");

        await WriteAsync(recipe, zab, "/existing");
        await WriteAsync(recipe, zab, "/new/one");

        Assert.Equal(["child"], (await zab.GetChildrenAsync("/existing")).Names);
        Assert.Empty((await zab.GetChildrenAsync("/new/one")).Names);
    }

    [Theory]
    [MemberData(nameof(Recipes))]
    public async Task A_refused_child_does_not_fail_the_write(string recipe)
    {
        await using var zab = await ZabClient.ConnectAsync(await server.RootAsync());
        await zab.CreateAsync(
            "/v", [], CreateMode.Container, [new Acl(Permissions.Read | Permissions.Write, "world", "anyone")]);

        await WriteAsync(recipe, zab, "/v");

        Assert.Equal(recipe == "barrier" ? 0 : 1, (await zab.GetDataAsync("/v")).Stat.Version);
        Assert.Empty((await zab.GetChildrenAsync("/v")).Names);
    }

    [Fact]
    public async Task Without_a_history_the_value_is_written_alone()
    {
        await using var plain = await OneServer.StartAsync("akka.zab.history.retention = 0");
        await using var zab = await ZabClient.ConnectAsync(plain.Address);
        await zab.CreatePathAsync("/v", CreateMode.Container);

        Assert.Equal(1, await new ZabCounter(zab, "/v").AddAsync());

        Assert.Empty((await zab.GetChildrenAsync("/v")).Names);
    }

    private static Task WriteAsync(string recipe, ZabClient zab, string path) => recipe switch
    {
        "value" => new ZabValue(zab, path).UpdateAsync(static _ => [1]),
        "counter" => new ZabCounter(zab, path).AddAsync(),
        _ => new ZabBarrier(zab, path).CloseAsync(),
    };

    public sealed class SweepingServer : OneServer
    {
        public SweepingServer() => Settings = "akka.zab.container.check-interval = 100ms";
    }
}
