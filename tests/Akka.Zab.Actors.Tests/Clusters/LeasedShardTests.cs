using Akka.Zab.Client;

namespace Akka.Zab.Actors.Tests.Clusters;

[Trait("Tier", "System")]
public sealed class LeasedShardTests
{
    [Theory, InlineData("outage"), InlineData("leave")]
    public async Task All_shards_stop_and_release_their_leases_without_starving_the_pool(string cause)
    {
        await using var server =
            await OneServer.StartAsync(OneServer.ShortSessions, "akka.zab.session-timeout.max = 10m");
        var chroot = await server.ChrootAsync();
        await using var proxy = FaultyProxy.Start(server.Address);
        await using var zab = await ZabClient.ConnectAsync(server.Address + chroot);
        using var node = Command.For(typeof(LeasedShards).Assembly, "shards", $"127.0.0.1:{proxy.Port}{chroot}", cause)
            .With("DOTNET_ThreadPool_ForceMinWorkerThreads", "0").Start();
        await using var input = node.StandardInput;
        await ExpectAsync("running");

        if (cause == "outage") proxy.Become(Fault.Stall);

        await ExpectAsync("stopped");
        proxy.Become(Fault.None);
        await OneServer.UntilAsync(async () => (await zab.ExistsAsync("/leases"))?.ChildCount is null or 0);

        async Task ExpectAsync(string expected) => Assert.Equal(
            expected,
            await node.StandardOutput.ReadLineAsync().WaitAsync(Hang.Limit)
                ?? await node.StandardError.ReadToEndAsync());
    }
}
