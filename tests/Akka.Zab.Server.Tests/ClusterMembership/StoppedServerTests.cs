using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>A node and a seed node that is down. Plain nodes stand in for servers, to record its reports.</summary>
[Trait("Tier", "System")]
public sealed class StoppedServerTests
{
    [Fact]
    public async Task A_node_logs_no_more_about_a_stopped_server_and_finds_it_when_it_returns()
    {
        var (running, stopped) = (FreePorts.One(), FreePorts.One());
        var (reports, laterReports) = (Channel.CreateUnbounded<object>(), Channel.CreateUnbounded<object>());
        await using var server = await StartServerAsync(running, reports);
        // The stand-ins accept no session, so a node that takes part in evictions would keep dialling both for one.
        await using var node = await HostedApplication.StartAsync(akka => akka
            .AddHocon("akka.remote.retry-gate-closed-for = 500ms", HoconAddMode.Prepend)
            .WithZabSeedNodes($"127.0.0.1:{running},127.0.0.1:{stopped}")
            .AddHocon(HostedApplication.WithoutEvictions, HoconAddMode.Prepend));

        await ReceiveAsync(reports, 3);
        var logged = node.CountLines($":{stopped}");
        await ReceiveAsync(reports, 2);
        Assert.Equal(logged, node.CountLines($":{stopped}"));

        await using var returned = await StartServerAsync(stopped, laterReports);
        await ReceiveAsync(laterReports, 1);
    }

    private static async Task ReceiveAsync(ChannelReader<object> reports, int count)
    {
        for (; count > 0; count--) await reports.ReadAsync().AsTask().WaitAsync(Hang.Limit);
    }

    private static Task<HostedApplication> StartServerAsync(int port, ChannelWriter<object> reports) =>
        HostedApplication.StartAsync(
            akka => akka
                .WithClustering(new() { Roles = ["znode"], SeedNodes = [$"akka.tcp://orders@127.0.0.1:{port}"] })
                .WithActors((system, _) => system.ActorOf(Props.Create(() => new Recorder(reports)), "seat")),
            port);

    private sealed class Recorder(ChannelWriter<object> reports) : UntypedActor
    {
        protected override void PreStart()
        {
            if (Self.Path.Name == "seat") Context.ActorOf(Context.Props, "applications");
        }

        protected override void OnReceive(object message) => reports.TryWrite(message);
    }
}
