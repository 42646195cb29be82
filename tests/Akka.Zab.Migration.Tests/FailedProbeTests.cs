using Akka.Zab.Hosting;
using Akka.Zab.Migration;
using Akka.Zab.Server.Cli.Migration;
using static Akka.Zab.Migration.Tests.ScriptedLeader;

namespace Akka.Zab.Migration.Tests;

/// <summary>A cut-over with the logs of servers 1 and 2 of three, whose first probes after the stop fail.</summary>
public sealed class FailedProbeTests
{
    [Theory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(3, false)]
    public async Task The_cut_over_probes_again_instead_of_asking_or_refusing(int unreachable, bool waits)
    {
        using HandwrittenFiles one = new(), two = new();
        using var files = new FolderOfFiles();
        var config = files.Write("zab.conf", $"akka.zab.client-port {{ host = 127.0.0.1, port = {FreePorts.One()} }}");
        var data = Path.Combine(files.Folder, "data");
        var plan = ServerPlan.Read(new ServerOptions(config, data, [], null, false));
        var old = ZooKeeperEnsemble.Parse(
            "server.1=0.0.0.0:9:1\nserver.2=0.0.0.0:9:2\nserver.3=0.0.0.0:9:3", "127.0.0.1")!;
        var probes = new int[4];
        var voters = new VoterWatch((port, _) => Task.FromResult(probes[port.Port]++ switch
        {
            0 => VoterState.Running,
            < 3 when port.Port <= unreachable => VoterState.Unknown,
            _ => VoterState.Stopped,
        }));
        await voters.FindUnseenAsync(old, default);
        await using var journal = await CopyJournal.OpenAsync(plan.Settings, plan.Config, default);
        var warm = new WarmCopy(journal, Wiring.Ensemble(plan.Settings), (_, _) => { });
        warm.Publish(new ObserverEvent.Snapshot(StoredTree.Initial(), At(1, 1), null, 1));
        var copying = warm.RunAsync(default);
        await warm.FlushAsync(default);
        var observer = new ZooKeeperObserver(new([], 1, default, Ensemble: old), warm.Publish, () => false);
        var cutOver = new CutOver(plan, observer, warm, voters, new(voters, new(data)), null, copying);
        using var control = new ControlPort(data, cutOver.Run);
        using var channel = ControlPort.Connect(data)!;

        channel.Send(new CutOverRequest([Source(one, '1'), Source(two, '2')], waits, []));

        CutOverReply reply;
        do reply = channel.Receive<CutOverReply>();
        while (reply.Kind == ReplyKind.Progress);
        Assert.True(reply.Kind == ReplyKind.Success, reply.Text);
    }

    private static ZooKeeperSource Source(HandwrittenFiles files, char id)
    {
        files.Write("myid", [(byte)id]);
        files.Log(Create(1, 1));
        return ZooKeeperSource.Resolve(files.Folder) with { IsInPlace = true };
    }
}
