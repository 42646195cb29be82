using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Tests.ClusterMembership;

[Trait("Tier", "System")]
public sealed class SlowLeaveTests : IDisposable
{
    // The node leads the cluster, but neither lets the server exit nor detects that it has gone.
    private const string PassiveLeader =
        "akka.cluster { leader-actions-interval = 1h, periodic-tasks-initial-delay = 1h }";

    private readonly TestFolder _folder = new("leave");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_server_that_cannot_finish_leaving_downs_itself_before_it_exits()
    {
        int[] ports = [.. FreePorts.Of(2).Order()];
        // The time that a stop may take is the subject.
        var members = new MemberList(ports[1]) { SystemName = "orders", HasShippedTimes = true };
        var (address, file) = (members.AddressOf(1), Path.Combine(_folder, "zab.conf"));
        await File.WriteAllTextAsync(file, $$"""
            {{members.Hocon}}
            {{FixtureSettings.ClusterNode}}
            akka.zab {
              system-name = orders
              server-id = 1
              client-port { host = "127.0.0.1", port = 0 }
            }
            """);
        await using var server = ZabProcess.Start("server", "--config", file, "--data", Path.Combine(_folder, "data"));
        await server.LineAsync("to [Up]");
        await using var node = await HostedApplication.StartAsync(
            akka => akka.AddHocon(PassiveLeader, HoconAddMode.Prepend).WithZabSeedNodes($"127.0.0.1:{ports[1]}"),
            ports[0]);
        await node.HasNodesAsync(2);
        node.Node.Leave(Address.Parse(address));

        server.Terminate();

        Assert.Equal(0, await server.ExitAsync());
        await HostedApplication.UntilAsync(() => node.Node.State.Members.Any(one => one.Status == MemberStatus.Down));
        Assert.Equal(MemberStatus.Up, node.Node.SelfMember.Status);
    }
}
