namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>The Akka cluster removes a suspended server. The test is slow, so it has its own class and runs in parallel.</summary>
[Trait("Tier", "System")]
public class SuspendedServerTests
{
    [Fact]
    public async Task A_server_that_was_suspended_rejoins_the_cluster()
    {
        await using var servers = new ServerProcesses { HasShippedTimes = true };
        servers.Start(1, 2, 3);
        await servers.ServeAsync(1, 2, 3);
        string[] addresses = [servers.Address(1), servers.Address(2), servers.Address(3)];
        await using var application = await Application.JoinAsync(addresses[..2]);
        await application.WaitForNodesAsync(addresses);
        var before = application.Nodes()[addresses[2]];

        ZabProcess.Signal(servers[3].Id, "STOP");
        await application.WaitForRemovalAsync(addresses[2]);
        ZabProcess.Signal(servers[3].Id, "CONT");
        await application.WaitForNodesAsync(addresses, before);
        await servers.ServeAsync(1, 2, 3);
    }
}
