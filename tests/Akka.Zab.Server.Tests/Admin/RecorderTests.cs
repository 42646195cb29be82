using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Server.Tests.Admin;

[Trait("Tier", "System")]
public sealed class RecorderTests
{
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
