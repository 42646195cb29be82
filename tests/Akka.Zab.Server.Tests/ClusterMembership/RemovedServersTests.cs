namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>The Akka cluster removes servers; the ensemble keeps them, and they join the cluster again.</summary>
[Trait("Tier", "System")]
public class RemovedServersTests
{
    [Fact]
    public async Task Servers_that_an_application_has_downed_keep_serving_and_rejoin()
    {
        await using var servers = new ServerProcesses();
        servers.Start(1, 2, 3);
        await servers.ServeAsync(1, 2, 3);
        string[] addresses = [servers.Address(1), servers.Address(2), servers.Address(3)];
        await using var application = await Application.JoinAsync(addresses);
        await application.WaitForNodesAsync(addresses);
        var before = application.Nodes();

        foreach (var address in addresses) application.Down(address);
        await application.WaitForNodesAsync(addresses, [.. before.Values]);
        await servers.ServeAsync(1, 2, 3);
    }

    [Fact]
    public async Task The_last_of_three_waits_for_the_others_and_their_cluster_forms_without_the_first()
    {
        await using var servers = new ServerProcesses { HasShippedTimes = true };
        servers.Start(1, 2, 3);
        await servers.ServeAsync(1, 2, 3);
        await using (var application = await Application.JoinAsync(servers.Address(3)))
            await application.WaitForNodesAsync([servers.Address(1), servers.Address(2), servers.Address(3)]);

        await servers.KillAsync(1, 2);
        Assert.Contains("once it reaches a quorum", await servers[3].LineAsync("has removed this server"));
        servers.Start(2);
        await servers[3].LineAsync("restarts with a new actor system");
        await servers.ServeAsync(2, 3);
        await using var next = await Application.JoinAsync(servers.Address(2));
        await next.WaitForNodesAsync([servers.Address(2), servers.Address(3)]);
    }
}
