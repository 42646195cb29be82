namespace Akka.Zab.Server.Tests;

/// <summary>
/// Akka.NET's lease on three real servers, with owners in processes of their own that are killed or stopped.
/// </summary>
[Trait("Tier", "System")]
public class LeaseUnderKillsTests(ServerProcesses shared) : IClassFixture<ServerProcesses>
{
    /// <summary>Each test has leases of its own.</summary>
    readonly string _leases = $"my-lease.path = \"/leases-{Guid.NewGuid()}\"";

    [Fact]
    public async Task An_owner_that_is_killed_loses_the_lease_to_another_though_the_leader_dies_with_it()
    {
        var servers = await shared.SharedAsync();
        await using var first = await LeaseOwner.StartAsync("a", servers.Hosts, _leases);
        await using var second = await LeaseOwner.StartAsync("b", servers.Hosts, _leases);
        Assert.True((await first.AcquireAsync()).Acquired);
        Assert.True(await first.CheckAsync());
        Assert.False((await second.AcquireAsync()).Acquired);
        Assert.False(await second.CheckAsync());

        first.Signal("KILL");
        await second.AcquireAtLastAsync();
        Assert.True(await second.CheckAsync());

        await using var third = await LeaseOwner.StartAsync("c", servers.Hosts, _leases);
        var leader = await servers.LeaderAsync();
        second.Signal("KILL");
        servers.Kill(leader);
        await third.AcquireAtLastAsync();
        await servers.ServeAgainAsync(leader);
    }

    [Fact]
    public async Task An_owner_that_is_stopped_does_not_take_itself_for_the_holder_when_it_goes_on()
    {
        var servers = await shared.SharedAsync();
        await using var a = await LeaseOwner.StartAsync("a", servers.Hosts, _leases);
        await using var b = await LeaseOwner.StartAsync("b", servers.Hosts, _leases);
        var (first, second) = (a, b);
        Assert.True((await first.AcquireAsync()).Acquired);
        for (var round = 0; round < 3; round++)
        {
            await first.LookUntilLostAsync();
            first.Signal("STOP");
            var takenAt = await second.AcquireAtLastAsync();
            first.Signal("CONT");
            Assert.True(await first.LastHeldAsync() < takenAt);
            Assert.False(await first.CheckAsync());
            Assert.True(await second.CheckAsync());
            (first, second) = (second, first);
        }
    }

    [Fact]
    public async Task A_restarted_owner_gets_its_lease_after_the_expiry_and_a_system_that_ends_frees_it()
    {
        var servers = await shared.SharedAsync();
        await using var first = await LeaseOwner.StartAsync("a", servers.Hosts, _leases);
        await using var other = await LeaseOwner.StartAsync("b", servers.Hosts, _leases);
        Assert.True((await first.AcquireAsync()).Acquired);
        first.Signal("KILL");
        await using var again = await LeaseOwner.StartAsync("a", servers.Hosts, _leases);
        await again.AcquireAtLastAsync();
        Assert.False((await other.AcquireAsync()).Acquired);
        await again.ReleaseAsync();
        Assert.True((await other.AcquireAsync()).Acquired);
        await other.TerminateSystemAsync();
        Assert.True((await again.AcquireAsync()).Acquired);
    }

    [Fact]
    public async Task Of_a_cluster_that_is_split_the_node_that_gets_the_lease_goes_on_and_the_other_ends()
    {
        const string node = """
            akka {
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              cluster {
                failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 3s }
                downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
                split-brain-resolver {
                  active-strategy = lease-majority
                  stable-after = 2s
                  lease-majority.lease-implementation = my-lease
                }
              }
            }
            """;
        var servers = await shared.SharedAsync();
        await using var first = await LeaseOwner.StartAsync("a", servers.Hosts, $"{_leases}\n{node}");
        await using var second = await LeaseOwner.StartAsync("b", servers.Hosts, $"{_leases}\n{node}");
        await second.JoinAsync(await first.JoinAsync());
        await second.WaitForTheEndAsync();
        second.Signal("STOP");
        await first.AloneAsync();
        second.Signal("CONT");
        await second.EndAsync();
    }
}
