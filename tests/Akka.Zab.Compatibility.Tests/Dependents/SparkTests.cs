namespace Akka.Zab.Compatibility.Tests.Dependents;

/// <summary>Spark's standalone high availability: masters elect the active one with Curator, and store their workers in znodes.</summary>
[Trait("Tier", "System")]
public sealed class SparkTests
{
    private const string Candidates = "/spark/leader_election", State = "/spark/master_status";

    /// <summary>An active master exits as soon as its connection breaks, however briefly.</summary>
    [OptInFact(SparkNode.Variable)]
    public async Task A_master_on_a_surviving_server_stays_active_through_leader_kills()
    {
        await using var servers = await LeaderKills.StartAsync();
        using var master = SparkNode.StartMaster("The master", servers.SurvivorPort);
        await master.WaitForAsync("ALIVE", workers: 0);
        var candidate = Assert.Single(await servers.ChildrenAsync(Candidates));

        for (var round = 0; round < LeaderKills.Rounds; round++)
        {
            await servers.KillLeaderAsync();
            await master.WaitForAsync("ALIVE", workers: 0);
        }

        // Registering a worker makes the master write, so it has seen whatever happened to its connection.
        using var worker = SparkNode.StartWorker(master);
        await master.Process.WaitUntilAsync("store the worker", async () => await servers.ChildrenAsync(State) is [_]);
        await master.WaitForAsync("ALIVE", workers: 1);
        Assert.Equal([candidate], await servers.ChildrenAsync(Candidates));
    }

    [OptInFact(SparkNode.Variable)]
    public async Task The_standby_takes_over_the_worker_when_the_active_master_and_the_leader_are_killed()
    {
        await using var servers = await LeaderKills.StartAsync();
        using var active = SparkNode.StartMaster("The first master", servers.SurvivorPort);
        await active.WaitForAsync("ALIVE", workers: 0);
        using var standby = SparkNode.StartMaster("The second master", servers.SurvivorPort);
        using var worker = SparkNode.StartWorker(active, standby);
        await standby.Process.WaitUntilAsync("join the election", async () => await servers.ChildrenAsync(Candidates) is [_, _]);
        await active.Process.WaitUntilAsync("store the worker", async () => await servers.ChildrenAsync(State) is [_]);
        await active.WaitForAsync("ALIVE", workers: 1);
        await standby.WaitForAsync("STANDBY", workers: 0);

        active.Process.Kill();
        await servers.KillLeaderAsync();

        await standby.WaitForAsync("ALIVE", workers: 1);
        Assert.Single(await servers.ChildrenAsync(Candidates));
    }
}
