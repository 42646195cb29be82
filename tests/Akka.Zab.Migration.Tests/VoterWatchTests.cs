using Akka.Zab.Migration;

namespace Akka.Zab.Migration.Tests;

public sealed class VoterWatchTests
{
    [Fact]
    public void A_configuration_may_have_any_ids_several_addresses_observers_and_weights()
    {
        var ensemble = ZooKeeperEnsemble.Parse(
            "server.700=[::1]:1:2|b:3:4:participant;0.0.0.0:2181\nserver.0=0.0.0.0:5:6\nserver.2=c:1:2:observer\nserver.3=d:1:2\n"
            + "group.1=0:3:700\nweight.700=3\nversion=100000000", "leader")!;

        Assert.Equal(
            ["leader:6", "d:2", "[::1]:2", "b:4"],
            ensemble.Voters.SelectMany(voter => voter.ElectionPorts).Select(ZooKeeperVoter.Text));
        Assert.True(ensemble.IsBlockedBy([700]));
        Assert.False(ensemble.IsBlockedBy([0, 2, 3]));
        Assert.Null(ZooKeeperEnsemble.Parse("server.1=a:1", "leader"));
    }

    [Fact]
    public async Task A_voter_counts_as_stopped_if_its_port_has_closed_or_the_operator_says_so_and_never_while_it_answers()
    {
        using ScriptedLeader one = new(), two = new(), three = new();
        var ensemble = ZooKeeperEnsemble.Parse($"server.1={one.Address}\nserver.2={two.Address}\nserver.3={three.Address}", "")!;
        var watch = new VoterWatch();

        Assert.StartsWith("ZooKeeper can still commit", await ObjectionAsync(watch, 1, 2, 3));
        Assert.Null(watch.StoppedAt);
        one.Dispose();
        two.Dispose();
        Assert.Contains("Running: server 3", await ObjectionAsync(watch));
        three.Dispose();
        Assert.Null(await ObjectionAsync(watch));
        Assert.NotNull(watch.StoppedAt);

        Assert.StartsWith("It is not known", await ObjectionAsync(new VoterWatch(), 1));
        Assert.Null(await ObjectionAsync(new VoterWatch(), 1, 3));

        async Task<string?> ObjectionAsync(VoterWatch by, params long[] assumed) =>
            (await by.CheckAsync(ensemble, assumed, default)).Objection;
    }
}
