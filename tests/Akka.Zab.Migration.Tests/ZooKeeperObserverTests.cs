using Akka.Zab.Migration;
using static Akka.Zab.Migration.Tests.ScriptedLeader;

namespace Akka.Zab.Migration.Tests;

public sealed class ZooKeeperObserverTests
{
    [Fact]
    public async Task A_reconfiguration_is_reported_and_the_first_configuration_is_not()
    {
        using var leader = new ScriptedLeader();
        using var stop = new CancellationTokenSource();
        var observer = new ZooKeeperObserver(new([leader.QuorumPort], 1, Hang.Limit), _ => { }, () => false);
        var reported = new TaskCompletionSource<ZooKeeperEnsemble>(TaskCreationOptions.RunContinuationsAsynchronously);
        observer.Reconfigured += ensemble => reported.TrySetResult(ensemble);
        var running = Task.Run(() => observer.Run(stop.Token));

        await leader.ServeAsync(
            LeaderInfo(1), Snap(At(1, 1)), NewLeader(1, $"server.1={leader.Address}"), UpToDate, Ping(At(1, 1)),
            Inform(HandwrittenFiles.Record(At(1, 2), 16, "/zookeeper/config", $"server.2={leader.Address}", -1)));

        Assert.Equal(2, Assert.Single((await reported.Task.WaitAsync(Hang.Limit)).Voters).Id);
        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public void A_cancellation_between_two_reads_is_a_connection_error()
    {
        using var leader = new ScriptedLeader();
        using var stop = new CancellationTokenSource();
        using var connection = QuorumConnection.Open(leader.QuorumPort, new([], 1, Hang.Limit), stop.Token);

        stop.Cancel();

        Assert.Throws<IOException>(connection.Receive);
    }

    [Fact]
    public async Task A_standalone_server_is_refused_with_the_command_that_moves_it()
    {
        using var server = new ScriptedLeader();
        using var stop = new CancellationTokenSource(Hang.Limit);
        var observer = new ZooKeeperObserver(new([server.QuorumPort], 1, Hang.Limit), _ => { }, () => false);
        var running = Task.Run(() => observer.Run(stop.Token));

        // The observer tries its handshake, SASL, and then srvr.
        for (var attempt = 0; attempt < 3; attempt++) await server.AnswerAsync("Mode: standalone\n");

        Assert.Contains("from-files", (await Assert.ThrowsAsync<MigrationException>(() => running)).Message);
    }
}
