using System.Diagnostics;
using System.Globalization;
using Akka.Zab.Tree;
using Xunit.Abstractions;

namespace Akka.Zab.Migration.Tests;

/// <summary>
/// <c>zab migrate follow</c> and <c>cut-over</c> replace three Apache ZooKeeper servers while their clients keep
/// working.
/// </summary>
[Trait("Tier", "System")]
public sealed class LiveMoveTests(ITestOutputHelper output) : IDisposable
{
    private readonly TestFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [ToolFact(
        ZooKeeperProcess.Java, ZooKeeperProcess.Jar, MovingClient.Javac, MovingClient.Curator, MovingClient.Python,
        MovingClient.Kazoo)]
    public async Task Clients_keep_their_writes_sessions_locks_and_watches()
    {
        await MovingClient.CompileCuratorAsync(_folder);
        foreach (var seed in Enumerable.Range(Variable("ZAB_MOVE_SEED", 0), Variable("ZAB_MOVES", 1)))
        {
            var (plan, folder, watch) = (new MovePlan(seed), Path.Combine(_folder, $"{seed}"), Stopwatch.StartNew());
            output.WriteLine($"{plan}");
            using var zooKeeper = SmallQuorum.Start(folder, 3);
            await using var migration = new LiveMigration(zooKeeper, folder, ZabProcess.Program);
            try
            {
                var writes = await MoveAsync(plan, zooKeeper, migration);
                output.WriteLine($"Seed {seed} kept {writes} acknowledged writes and took {watch.Elapsed.TotalSeconds:f1} s.");
            }
            finally
            {
                output.WriteLine(migration.Output);
            }
        }
    }

    /// <summary>Returns the number of acknowledged writes.</summary>
    private async Task<int> MoveAsync(MovePlan plan, ZooKeeperQuorum zooKeeper, LiveMigration migration)
    {
        var leader = await zooKeeper.LeaderAsync();
        await using var kazoo = MovingClient.StartKazoo(zooKeeper.ClientHosts);
        await using var curator = MovingClient.StartCurator(zooKeeper.ClientHosts, _folder);
        MovingClient[] clients = [kazoo, curator];
        await kazoo.WriteMoreAsync();
        ZabProcess[] followers = [.. zooKeeper.Ids.Select(id => migration.Follow(id))];
        var states = await Task.WhenAll(clients.Select(client => client.StateAsync()));
        Assert.All(states, state => Assert.EndsWith("acquired=false fired=false", state));
        var locks = await LocksAsync(zooKeeper.ClientPorts[leader - 1], clients);
        await FollowAsync(followers, zooKeeper.QuorumHost(leader));

        zooKeeper.Kill(leader);
        leader = await zooKeeper.LeaderAsync();
        if (plan.RestartsLeader) zooKeeper.Start();
        await FollowAsync(followers, zooKeeper.QuorumHost(leader));

        var refused = migration.CutOver(zooKeeper.Ids[plan.Seed % 3]);
        Assert.Equal(1, await refused.ExitAsync());
        Assert.Contains("can still commit", refused.Output);

        var cutOvers = await migration.PrepareCutOverAsync();
        await StopAsync(plan, zooKeeper, followers, clients);
        foreach (var cutOver in cutOvers)
        {
            Assert.Equal(0, await cutOver.ExitAsync());
            Assert.Contains("serves clients", cutOver.Output);
            Assert.Contains("can be guessed", cutOver.Output);
            Assert.DoesNotContain("may be lost", cutOver.Output);
        }

        await WriteMoreAsync(clients);
        var writes = await AssertWritesKeptAsync(zooKeeper, clients);
        foreach (var port in zooKeeper.ClientPorts) Assert.Equal(locks, await LocksAsync(port, clients));
        Assert.Equal(states, await Task.WhenAll(clients.Select(client => client.StateAsync())));
        foreach (var client in clients) Assert.Equal("acquired=true fired=true", await client.ReleaseAsync());
        Assert.DoesNotContain("digests differ", migration.Output);
        return writes;
    }

    private static async Task FollowAsync(ZabProcess[] followers, string leader)
    {
        foreach (var follower in followers)
        {
            using var timeout = new CancellationTokenSource(Hang.Limit);
            while (!(await follower.LineAsync($"following {leader}:")).Contains("digests agree"))
                timeout.Token.ThrowIfCancellationRequested();
        }
    }

    private static async Task StopAsync(
        MovePlan plan, ZooKeeperQuorum zooKeeper, ZabProcess[] followers, MovingClient[] clients)
    {
        var leader = await zooKeeper.LeaderAsync();
        var suspended = plan.SuspendsFollowers ? followers : [];
        await WriteMoreAsync(clients);
        foreach (var follower in suspended) ZabProcess.Signal(follower.Id, "STOP");
        if (plan.SuspendsFollowers)
        {
            // These values fill the socket buffers, so later transactions stay in the leader's queue and are lost with it.
            using var filler = await ConnectAsync(zooKeeper.ClientPorts[leader - 1]);
            for (var i = 0; i < 8; i++) Assert.Equal(0, (await filler.SetAsync("/", new byte[900_000]))?.Error);
            await WriteMoreAsync(clients);
        }

        foreach (var id in plan.StopOrder(zooKeeper.Running, leader))
        {
            zooKeeper.Kill(id);
            if (plan.StopsSlowly && zooKeeper.Running.Count == 2) await WriteMoreAsync(clients);
        }
        foreach (var follower in suspended) ZabProcess.Signal(follower.Id, "CONT");
    }

    /// <summary>Checks that every new server has all acknowledged writes and a higher epoch. Returns the number of writes.</summary>
    private static async Task<int> AssertWritesKeptAsync(ZooKeeperQuorum replaced, MovingClient[] clients)
    {
        var acknowledged = await Task.WhenAll(clients.Select(client => client.StopAsync()));
        var oldEpoch = replaced.Ids.Max(id => Number(File.ReadAllText(Path.Combine(replaced.Folder(id), "version-2", "currentEpoch"))));
        foreach (var port in replaced.ClientPorts)
        {
            using var reader = await ConnectAsync(port);
            foreach (var (client, names) in clients.Zip(acknowledged))
                Assert.Empty(names.Except(await reader.ChildrenAsync($"{client.Root}/writes")));
            Assert.InRange(Zxid.Epoch((await reader.SyncAsync())!.Zxid), oldEpoch + 1, int.MaxValue);
        }
        return acknowledged.Sum(names => names.Length);
    }

    /// <summary>The znodes of the locks with their Stats, which name the sessions of holder and waiter.</summary>
    private static async Task<List<string>> LocksAsync(int port, MovingClient[] clients)
    {
        using var reader = await ConnectAsync(port);
        var lines = new List<string>();
        foreach (var client in clients) lines.AddRange(await reader.DumpAsync($"{client.Root}/lock"));
        Assert.Equal(3 * clients.Length, lines.Count);
        return lines;
    }

    private static async Task<RawClient> ConnectAsync(int port)
    {
        await FourLetterClient.WaitUntilServingAsync(port);
        var client = new RawClient([port]);
        Assert.Equal(0, (await client.SyncAsync())?.Error);
        return client;
    }

    private static Task WriteMoreAsync(MovingClient[] clients) =>
        Task.WhenAll(clients.Select(client => client.WriteMoreAsync()));

    private static int Variable(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? Number(text) : otherwise;

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
