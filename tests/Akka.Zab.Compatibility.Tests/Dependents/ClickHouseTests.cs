using Xunit.Abstractions;

namespace Akka.Zab.Compatibility.Tests.Dependents;

/// <summary>Replicated tables of ClickHouse, which has its own client and commits each insert with a multi.</summary>
[Trait("Tier", "System")]
public sealed class ClickHouseTests(ITestOutputHelper output)
{
    /// <summary>The second replica is on the servers that are killed, so it also loses sessions with inserts in flight.</summary>
    [OptInFact(ClickHouseReplica.Variable)]
    public async Task Both_replicas_have_every_acknowledged_insert_once_after_leader_kills()
    {
        await using var servers = await LeaderKills.StartAsync();
        using var first = new ClickHouseReplica("a", servers.SurvivorPort);
        using var second = new ClickHouseReplica("b", servers.OtherPorts);
        ClickHouseReplica[] replicas = [first, second];
        foreach (var replica in replicas) await replica.CreateTableAsync();

        var (acknowledged, next) = (new List<int>(), 0);
        for (var round = 0; round < LeaderKills.Rounds; round++)
        {
            await RepeatDuringAsync(servers.KillLeaderAsync(), async () =>
            {
                var number = next++;
                if (await replicas[number % 2].TryInsertAsync(number) is null) acknowledged.Add(number);
            });
            foreach (var replica in replicas)
            {
                await replica.InsertAsync(next);
                acknowledged.Add(next++);
            }
            foreach (var replica in replicas) await replica.WaitForRowsAsync(acknowledged);
        }

        output.WriteLine($"{acknowledged.Count} of {next} inserts were acknowledged.");
        foreach (var replica in replicas) Assert.Distinct(await replica.RowsAsync());
    }

    /// <summary>ClickHouse never resumes a session: when its connection breaks, its tables are read-only until it has a new one.</summary>
    [OptInFact(ClickHouseReplica.Variable)]
    public async Task A_replica_on_a_surviving_server_keeps_its_session_and_fails_no_insert_through_leader_kills()
    {
        await using var servers = await LeaderKills.StartAsync();
        using var replica = new ClickHouseReplica("a", servers.SurvivorPort);
        await replica.CreateTableAsync();
        var session = await replica.SessionAsync();

        var (errors, next) = (new List<string>(), 0);
        for (var round = 0; round < LeaderKills.Rounds; round++)
        {
            await RepeatDuringAsync(servers.KillLeaderAsync(), async () =>
            {
                if (await replica.TryInsertAsync(next++) is { } error) errors.Add(error);
            });
        }
        await replica.InsertAsync(next++);

        output.WriteLine($"{errors.Count} of {next} inserts failed.");
        Assert.Equal(session, await replica.SessionAsync());
        Assert.Empty(errors);
        Assert.Equal(Enumerable.Range(0, next), await replica.RowsAsync());
    }

    /// <summary>Repeats an insert until a fault is over. Each insert creates a part, so the pause lets the merges keep up.</summary>
    private static async Task RepeatDuringAsync(Task fault, Func<Task> insert)
    {
        while (!fault.IsCompleted)
        {
            await insert();
            await Task.Delay(20);
        }
        await fault;
    }
}
