namespace Akka.Zab.Compatibility.Tests.Dependents;

/// <summary>Three servers whose leader is killed on demand and restarts. One of them, the survivor, is never killed.</summary>
internal sealed class LeaderKills(ServerProcesses servers) : IAsyncDisposable
{
    /// <summary>The number of leader kills in a test.</summary>
    public const int Rounds = 3;

    private const int Survivor = 1;

    private const string SuperLogin = "super:secret", SuperDigest = "super:lK75jTNcA+U9vtVEw5vB51mj/w4=";

    public int SurvivorPort => servers.Ports[Survivor - 1];

    /// <summary>The client ports of the two servers that may be killed.</summary>
    public IEnumerable<int> OtherPorts => servers.Ports.Where(port => port != SurvivorPort);

    /// <summary>Starts the servers. Sessions are limited to 15 s, since Spark always asks for a minute.</summary>
    public static async Task<LeaderKills> StartAsync() => new(await ServerProcesses.StartAsync(
        "--set", "akka.zab.session-timeout.max=15s", "--set", $"akka.zab.acl.super-digest=\"{SuperDigest}\""));

    /// <summary>Kills the leader and waits until all three servers serve again. A survivor that leads transfers leadership first.</summary>
    public async Task KillLeaderAsync()
    {
        await servers.SettledAsync();
        if (await servers.LeaderAsync() == Survivor)
        {
            var (exitCode, output) = await ZabProcess.RunAsync("lead", "--to", "2", "--servers", servers.Hosts, "--auth", SuperLogin);
            Assert.True(exitCode == 0, output);
            await servers.SettledAsync();
        }
        var leader = await servers.LeaderAsync();
        Assert.NotEqual(Survivor, leader);
        servers.Kill(leader);
        await servers.ServeAgainAsync(leader);
        await servers.SettledAsync();
    }

    /// <summary>The sorted children of a znode, read in a new session.</summary>
    public async Task<List<string>> ChildrenAsync(string path)
    {
        using var client = new RawClient([SurvivorPort]);
        var children = await client.ChildrenAsync(path);
        await client.CloseAsync();
        return children;
    }

    public ValueTask DisposeAsync() => servers.DisposeAsync();
}
