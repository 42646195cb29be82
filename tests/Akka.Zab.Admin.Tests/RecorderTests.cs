using Akka.Zab.Client;
using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Admin.Tests;

[Trait("Tier", "System")]
public sealed class RecorderTests
{
    [Fact]
    public async Task The_requests_of_Akka_clients_and_of_ZooKeeper_clients_count_once_each()
    {
        await using var server = await AdminServer.StartAsync();
        // No ping is due in a session this long.
        var options = new ZabClientOptions { SessionTimeout = TimeSpan.FromHours(1) };
        await using var akka = await ZabClient.ConnectAsync(server.System, [], options);
        await using var wire = await ZabClient.ConnectAsync(server.Clients, options);
        var before = await CountAsync();

        await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => akka.ExistsAsync("/")));
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => wire.SyncAsync()));

        Assert.InRange(await CountAsync() - before, 320, 329);
        Assert.Matches(@"\nzab_akka_requests_total 30\d\n", (await server.AskAsync("/metrics")).Text);

        async Task<long> CountAsync() => (await new LocalStatistics(server.Pages).ReportAsync())!.Value.Report.Requests;
    }

    [Fact]
    public async Task The_end_of_an_outage_is_recorded_without_waiting_for_the_next_poll()
    {
        var members = new MemberList(FreePorts.Of(2)) { FirstId = 240 };
        await using var first = await StartAsync(0);
        await using var recorder = new Recorder(first.Pages, idleInterval: Timeout.InfiniteTimeSpan);
        await Poll.UntilAsync(() => recorder.Now is not null, Hang.Limit);
        Assert.Equal(0, recorder.Now!.Leader);

        await using var second = await StartAsync(1);

        await Poll.UntilAsync(() => recorder.Now.Leader != 0, Hang.Limit);

        Task<AdminServer> StartAsync(int index) => AdminServer.StartAsync(
            $$"""
            {{members.Hocon}}
            akka { actor.provider = remote, zab.server-id = {{members.FirstId + index}} }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{members.Ports[index]}} }
            """,
            serves: false);
    }
}
