using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.Quotas;

namespace Akka.Zab.Server.Tests.Operation;

public sealed class QuotaCommandTests(SecuredServer server) : IClassFixture<SecuredServer>
{
    const string ZkCli = "/usr/share/zookeeper/bin/zkCli.sh";

    [Fact]
    [Trait("Tier", "System")]
    public async Task Limits_are_merged_enforced_and_deleted()
    {
        await server.CreateAsync("/app/a");
        await server.RunAsync("$ZAB quota set /app --hard-count 2 --bytes 7");

        Assert.Equal(
            """{"path":"/app","count":{"used":2,"soft":1,"hard":2},"bytes":{"used":0,"soft":null,"hard":9}}""",
            JsonNode.Parse(await server.RunAsync("$ZAB quota set /app -n 1 -b none -B 9 --json"))!.ToJsonString());
        await Assert.ThrowsAsync<QuotaExceededException>(() => server.CreateAsync("/app/b"));
        await server.RunAsync("$ZAB quota delete /app");
        await server.CreateAsync("/app/b");
        Assert.Null(await server.Admin.ExistsAsync("/zookeeper/quota/app"));
    }

    [ToolFact(ZkCli)]
    [Trait("Tier", "System")]
    public async Task ZkCli_shares_the_quotas()
    {
        await server.CreateAsync("/ours/a", "/theirs");

        var output = await server.RunAsync($"""
            $ZAB quota set /ours -n 11 -b 12 -N 13 -B 14
            printf 'listquota /ours\nsetquota -B 77 /theirs\nquit\n' | {ZkCli} -server $ZAB_SERVERS
            $ZAB quota get /theirs
            """);

        Assert.Contains("count=11,bytes=12=;byteHardLimit=14;countHardLimit=13", output);
        Assert.Contains("count=2,bytes=0", output);
        Assert.Matches(@"/theirs\W+1\W+0\W+77", output);
    }

    [Fact]
    public async Task Concurrent_changes_and_nested_quotas_are_kept()
    {
        await server.CreateAsync("/outer/inner");
        var store = await OpenAsync(server.Admin);
        await Task.WhenAll(
            store.SetAsync("/outer", old => old with { Count = 9 }),
            store.SetAsync("/outer/inner", old => old with { Count = 1 }),
            store.SetAsync("/outer/inner", old => old with { Bytes = 2 }));
        await store.DeleteAsync("/outer");

        Assert.Equal(new(1, 2, -1, -1), (await store.GetAsync("/outer/inner")).Limits);
        await Assert.ThrowsAsync<RefusedException>(() => store.GetAsync("/outer"));
    }

    [Fact]
    public async Task The_list_leaves_out_names_that_were_hidden_later()
    {
        await server.CreateAsync("/vault/merger");
        await using var anonymous = await ZabClient.ConnectAsync(server.Plain);
        var store = await OpenAsync(anonymous);
        await store.SetAsync("/vault/merger", old => old with { Count = 1 });
        Assert.Contains(await store.ListAsync(), quota => quota.Path == "/vault/merger");

        await server.Admin.SetAclAsync("/vault", Acl.Creator);

        Assert.DoesNotContain(await store.ListAsync(), quota => quota.Path == "/vault/merger");
    }

    [Fact]
    public async Task A_quota_that_could_not_work_is_refused()
    {
        await server.CreateAsync("/named/zookeeper_limits");
        var store = await OpenAsync(server.Admin);
        await using var chrooted = await ZabClient.ConnectAsync($"{server.Plain}/named");

        foreach (var path in new[] { "/", "/zookeeper/quota", "/named/zookeeper_limits" })
            await Assert.ThrowsAsync<RefusedException>(() => store.SetAsync(path, old => old));
        await Assert.ThrowsAsync<NoNodeException>(() => store.SetAsync("/missing", old => old));
        await Assert.ThrowsAsync<RefusedException>(() => OpenAsync(chrooted));
        Assert.All(["", "-n -2", "-B 1MB"], limit => Assert.NotEmpty(ZabCommand.Create().Parse($"quota set /named {limit}").Errors));
    }

    static Task<QuotaStore> OpenAsync(ZabClient client) => QuotaStore.OpenAsync(client, CancellationToken.None);
}
