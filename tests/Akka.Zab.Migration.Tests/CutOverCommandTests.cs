using Akka.Zab.Migration;
using Akka.Zab.Server.Cli.Migration;
using static Akka.Zab.Migration.Tests.ScriptedLeader;

namespace Akka.Zab.Migration.Tests;

/// <summary><c>zab migrate follow</c> and <c>cut-over</c> with a leader whose stream ends before its log does.</summary>
[Trait("Tier", "System")]
public sealed class CutOverCommandTests
{
    [Fact]
    public async Task The_cut_over_asks_with_an_earlier_copy_of_the_logs_and_serves_the_tail_of_a_final_one()
    {
        using var leader = new ScriptedLeader();
        using var zooKeeper = new HandwrittenFiles();
        using var files = new FolderOfFiles();
        zooKeeper.Log(Create(1, 1), Create(1, 2));
        zooKeeper.Write("myid", "1"u8.ToArray());
        zooKeeper.Write("currentEpoch", "2"u8.ToArray());
        var port = FreePorts.One();
        var config = files.Write("zab.conf", $"akka.zab {{ server-id = 1, client-port {{ host = 127.0.0.1, port = {port} }} }}");
        var data = Path.Combine(Path.GetDirectoryName(config)!, "data");
        string[] follow =
        [
            "migrate", "follow", ZooKeeperVoter.Text(leader.QuorumPort), "--config", config, "--data", data,
            "--until-input-ends",
        ];

        await using (var server = ZabProcess.Start(follow))
        {
            await leader.ServeAsync(
                LeaderInfo(1), Snap(At(1, 1)), NewLeader(1, $"server.1={leader.Address}"), UpToDate, Ping(At(1, 2)),
                Inform(Create(1, 2)), Ping(At(1, 3)));
            await server.LineAsync("zxid 0x100000002, lag 1, no digests");
            Assert.Null(await FourLetterClient.TryAskAsync(port, "srvr"));
            Assert.DoesNotContain("warm-up failed", server.Output);
            leader.Dispose();

            await using var early = ZabProcess.Start("migrate", "cut-over", zooKeeper.Folder, "--data", data, "--wait");
            Assert.Contains("after zxid 0x100000002", await early.LineAsync("may be lost"));
            early.Type("no\n");
            Assert.Equal(1, await early.ExitAsync());
            Assert.Contains("has not been cut over", (await ZabProcess.RunAsync("server", "--config", config, "--data", data)).Output);

            zooKeeper.Log(Create(1, 1), Create(1, 2), Create(1, 3));
            var (exitCode, output) = await ZabProcess.RunAsync("migrate", "cut-over", zooKeeper.Folder, "--data", data);
            Assert.True(exitCode == 0, output);
            await AssertServesAsync(port);
        }

        using var second = new ScriptedLeader();
        var again = ZabProcess.RunAsync([.. follow[..2], ZooKeeperVoter.Text(second.QuorumPort), .. follow[3..^1]]);
        await second.ServeAsync(LeaderInfo(3));
        var repeated = ZabProcess.RunAsync("migrate", "cut-over", "--data", data);
        foreach (var (code, said) in await Task.WhenAll(again, repeated))
            Assert.True(code == 1 && said.Contains("an earlier move"), said);

        await using var restarted = ZabProcess.Start(follow);
        await FourLetterClient.WaitUntilServingAsync(port);
        await AssertServesAsync(port);
    }

    [Fact]
    public void The_control_port_serves_only_those_who_can_read_its_token()
    {
        using var files = new HandwrittenFiles();
        using var port = new ControlPort(files.Folder, channel => channel.Send("served"));
        using var owner = ControlPort.Connect(files.Folder)!;
        var file = Assert.Single(Directory.GetFiles(files.Folder));
        File.WriteAllBytes(file, [.. new byte[32], .. File.ReadAllBytes(file)[32..]]);
        using var other = ControlPort.Connect(files.Folder)!;

        Assert.Equal("served", owner.Receive<string>());
        Assert.ThrowsAny<IOException>(other.Receive<string>);
    }

    private static async Task AssertServesAsync(int port)
    {
        using var client = RawClient.Of([port], 7, SessionPassword.Of(7));
        Assert.Equal(["n1-2", "n1-3", "zookeeper"], (await client.ChildrenAsync("/")).Order());
        Assert.Equal((7, false), (client.SessionId, client.Expired));
        // A server below the start of ZooKeeper's last epoch would refuse the clients that have seen it.
        Assert.InRange((await client.GetAsync("/"))!.Zxid, At(2, 0), long.MaxValue);
    }
}
