using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Runs;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Ensembles;

/// <summary>The ensemble changes while it runs: servers come, go, and take over from each other.</summary>
public class ReconfigTests
{
    public static TheoryData<int> Seeds => ScriptedEnsemble.Seeds;

    [Fact]
    public void The_first_leader_records_the_configuration()
    {
        using var ensemble = Serving(seed: 1);
        ensemble.AwaitDone(ensemble.WriteAtLast(ensemble.Leader));
        ensemble.Until(ensemble.MembersHaveCaughtUp);

        Assert.True(Verdict.OfTrees(ensemble.World).TryGet(PathRules.Config, out var znode));
        Assert.Equal(
            "server.1=s1:1:2:participant\nserver.2=s2:1:2:participant\nserver.3=s3:1:2:participant\nversion=100000000",
            Encoding.UTF8.GetString(znode.Data!));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_server_that_knows_one_member_learns_the_rest_serves_and_becomes_a_member(int seed)
    {
        using var ensemble = Serving(seed);
        ensemble.WriteAtLast(ensemble.Leader);
        var joining = ensemble.World.Servers[3];
        joining.Start();
        // An operator waits until the new server answers before adding it.
        ensemble.Until(() => ensemble.HaveCaughtUp(4));
        Assert.Equal(ServerRole.Observing, joining.Serving!.Role);

        ensemble.Change(joining: [4]);

        ensemble.Until(() => joining.Serving is { Role: ServerRole.Following } && ensemble.HaveCaughtUp(1, 2, 3, 4));
        // The new server votes: four servers survive the loss of one, but not of two.
        ensemble.World.Servers.First(server => server.IsUp && server != joining && server != ensemble.Leader).Crash();
        ensemble.AwaitDone(ensemble.WriteAtLast(ensemble.Leader));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Tier", "System")]
    public void All_three_servers_are_replaced_under_load_and_nothing_is_lost(int seed)
    {
        using var ensemble = Serving(seed);
        var servers = ensemble.World.Servers;
        var writes = new List<Clients.Operation>();
        for (var i = 1; i <= 3; i++)
        {
            var joining = servers[i + 2];
            joining.Start();
            ensemble.Until(() => joining.Delivered > 0);
            Load(ensemble, writes, seed);
            ensemble.Change(joining: [i + 3], leaving: [i]);
            Load(ensemble, writes, seed + i);
            ensemble.Until(() => ensemble.HaveCaughtUp(i + 1, i + 2, i + 3));
            // The one that was removed serves its clients until it is stopped.
            ensemble.Until(() => ensemble.HaveCaughtUp(i));
            servers[i - 1].Stop();
        }

        ensemble.Until(() => ensemble.World.Leader is not null);
        ensemble.AwaitDone(ensemble.WriteAtLast(ensemble.Leader));
        ensemble.Until(() => ensemble.HaveCaughtUp(4, 5, 6));
        Assert.Equal([4, 5, 6], ensemble.World.Members.Select(server => server.Id));
        var done = writes.Where(write => write.Reply is CreatedReply).ToArray();
        Assert.True(done.Length > writes.Count / 2, $"{done.Length} of {writes.Count}");
        var tree = Verdict.OfTrees(ensemble.World);
        Assert.All(done, write => Assert.True(tree.TryGet(((Create)write.Request).Path, out _)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_wiped_server_finds_the_voter_that_an_uncommitted_change_takes_out(bool staysAsObserver)
    {
        using var ensemble = Serving(seed: 1);
        var (world, leaving, wiped) = (ensemble.World, ensemble.World.Servers[2], ensemble.World.Servers[3]);
        wiped.Start();
        ensemble.Until(() => ensemble.HaveCaughtUp(4));
        ensemble.Change(joining: [4], leaving: [2]);
        ensemble.Until(() => ensemble.HaveCaughtUp(1, 3, 4));
        world.Servers[1].Crash();
        Assert.Same(leaving, ensemble.Leader);

        // The change needs server 4, which loses its disk and then knows only the address of server 1.
        wiped.Crash(noticed: false);
        wiped.Wipe();
        ensemble.Administer(leaving, staysAsObserver
            ? new Reconfigure(ensemble.Spec(3, MemberRole.Observer), null, null)
            : new Reconfigure(null, "3", null));
        ensemble.Until(() => !world.Servers[0].Peer!.Membership.IsSettled && world.Leader is null);
        wiped.Start();

        ensemble.Until(() => ensemble.HaveCaughtUp(1, 4));
        ensemble.AwaitDone(ensemble.WriteAtLast(wiped));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_whole_new_ensemble_takes_over_in_one_change(int seed)
    {
        using var ensemble = Serving(seed);
        var servers = ensemble.World.Servers;
        foreach (var server in servers[3..])
            server.Start();
        ensemble.AwaitDone(ensemble.WriteAtLast(ensemble.Leader));
        ensemble.Until(() => ensemble.HaveCaughtUp(4, 5, 6));

        ensemble.Change(joining: [4, 5, 6], leaving: [1, 2, 3]);

        ensemble.Until(() => ensemble.HaveCaughtUp(4, 5, 6));
        ensemble.Until(() => ensemble.HaveCaughtUp(1, 2, 3));
        foreach (var server in servers[..3])
            server.Crash();
        ensemble.Until(() => ensemble.World.Leader is not null);
        ensemble.AwaitDone(ensemble.WriteAtLast(ensemble.Leader));
        ensemble.Until(() => ensemble.HaveCaughtUp(4, 5, 6));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Leadership_is_transferred_to_the_named_server_without_any_timeout(int seed)
    {
        using var ensemble = Serving(seed, WorldOptions.Shipped);
        var servers = ensemble.World.Servers[..3];
        var first = ensemble.Leader;
        var successor = servers.First(server => server != first && server.Id != seed % 3);
        // They have their sessions.
        ensemble.Until(() => ensemble.ClientOf(first).IsConnected);
        ensemble.Administer(first, new Sync("/"));
        // The same client sends the writes, so that they reach the leader before the transfer request.
        Clients.Operation[] writes =
            [.. Enumerable.Range(0, seed % 5).Select(i => ensemble.Administer(first, new Create($"/before-{i}", [], Acl.Open)))];

        var asked = ensemble.Administer(first, new TransferLeadership(successor.Id));

        // Messages and disks take less than a millisecond each; whatever waits for a timer would take much longer.
        ensemble.Until(() => successor.Leads && servers.All(server => server.Serves), TimeSpan.FromMilliseconds(50));
        ensemble.Until(() => asked.IsOver);
        Assert.IsType<DoneReply>(asked.Reply);
        ensemble.AwaitDone(writes);
        ensemble.AwaitDone(ensemble.WriteAtLast(successor));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_removed_server_keeps_serving_also_under_the_next_leader(int seed)
    {
        using var ensemble = Serving(seed);
        var servers = ensemble.World.Servers[..3];
        var removed = servers.First(server => server != ensemble.Leader);
        ensemble.Until(() => ensemble.ClientOf(removed).IsConnected);
        var session = ensemble.ClientOf(removed).Session;
        var served = removed.Serving;

        var asked = ensemble.Administer(removed, new Reconfigure(null, $"{removed.Id}", null));
        ensemble.Until(() => asked.IsOver && removed.Serving is { Role: ServerRole.Observing });

        // No client was disconnected: the server has served throughout, in the same epoch.
        Assert.IsType<DataReply>(asked.Reply);
        Assert.Equal(served! with { Role = ServerRole.Observing }, removed.Serving);
        Assert.True(ensemble.ClientOf(removed).IsConnected);
        Assert.Equal(session, ensemble.ClientOf(removed).Session);
        ensemble.AwaitDone(ensemble.Write(removed));

        var successor = servers.First(server => server != ensemble.Leader && server != removed);
        ensemble.Administer(ensemble.Leader, new TransferLeadership(successor.Id));
        ensemble.Until(() => successor.Leads && ensemble.HaveCaughtUp(removed.Id));
    }

    [Fact]
    public void A_role_is_changed_in_both_directions()
    {
        using var ensemble = Serving(seed: 5);
        var other = ensemble.World.Servers[..3].First(server => server != ensemble.Leader);

        ensemble.Change(other, MemberRole.Observer);
        ensemble.Until(() => other.Serving is { Serving: true, Role: ServerRole.Observing });
        ensemble.Change(other, MemberRole.Participant);
        ensemble.Until(() => other.Serving is { Serving: true, Role: ServerRole.Following });
    }

    [Fact]
    public void A_leader_that_becomes_an_observer_transfers_the_leadership_and_keeps_serving()
    {
        using var ensemble = Serving(seed: 6);
        var leader = ensemble.Leader;

        ensemble.Change(leader, MemberRole.Observer);

        ensemble.Until(() => leader.Serving is { Serving: true, Role: ServerRole.Observing });
        Assert.NotEqual(leader, ensemble.World.Leader);
    }

    [Fact]
    public void A_server_that_was_down_while_both_others_were_replaced_finds_the_ensemble_again()
    {
        using var ensemble = Serving(seed: 7);
        ensemble.AwaitDone(ensemble.WriteAtLast(ensemble.Leader));
        var servers = ensemble.World.Servers;
        // The first server is spared, because the new servers know only its address.
        var away = servers[1..3].First(server => server != ensemble.Leader);
        var others = servers[..3].Where(server => server != away).ToArray();
        away.Crash();
        foreach (var server in servers[3..5])
            server.Start();
        ensemble.Until(() => servers[3..5].All(server => server.Delivered > 0));
        ensemble.Change(joining: [4, 5]);
        ensemble.Until(() => ensemble.HaveCaughtUp(4, 5));
        ensemble.Change(leaving: [.. others.Select(server => server.Id)]);
        ensemble.Until(() => ensemble.HaveCaughtUp(4, 5));
        foreach (var server in others)
            server.Crash();

        away.Start();

        ensemble.Until(() => ensemble.HaveCaughtUp(away.Id, 4, 5));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Tier", "System")]
    public void Whatever_crashes_and_is_cut_off_while_the_ensemble_changes_no_delivered_write_is_ever_undone(int seed)
    {
        var settings = new WorldOptions().Peers;
        using var ensemble = new ScriptedEnsemble(new WorldOptions
        {
            Seed = seed,
            Spares = 3,
            Peers = settings with { HistoryInMemory = seed % 2 == 0 ? 2000 : 1 << 20, MaxBehind = 0 },
        });
        var (world, chance) = (ensemble.World, ensemble.World.Chance);
        world.StartAll();
        for (var i = 0; i < 400; i++)
        {
            world.RunFor(TimeSpan.FromMilliseconds(chance.Next(16)));
            var server = world.Servers[chance.Next(world.Servers.Length)];
            switch (chance.Next(16))
            {
                case 0 when server.IsUp:
                    server.Crash(noticed: chance.Next(3) > 0);
                    break;
                case 1 or 2 when !server.IsUp:
                    server.Start();
                    break;
                case 3:
                    ensemble.LoseOne();
                    break;
                case 4 when chance.Next(2) == 0:
                    world.Network.Cut(server, world.Servers[chance.Next(world.Servers.Length)]);
                    break;
                case 5 or 6:
                    world.Network.Heal();
                    break;
                case 7:
                    ensemble.StandStill(TimeSpan.FromMilliseconds(chance.Next(1500)));
                    break;
                case 8 or 9:
                    ensemble.TryToAdminister(server, ChangeSomething(ensemble));
                    break;
                default:
                    ensemble.AskSomething(server);
                    break;
            }
        }

        // Every member serves again, and all servers, members or not, end up with the same tree.
        ensemble.AllIsWell();
        ensemble.Until(() => ensemble.HaveCaughtUp([.. world.Servers.Select(server => server.Id)]));
    }

    private static ScriptedEnsemble Serving(int seed, PeerSettings? settings = null)
    {
        var options = new WorldOptions { Seed = seed, Spares = 3 };
        return ScriptedEnsemble.Serving(options with { Peers = settings ?? options.Peers });
    }

    private static void Load(ScriptedEnsemble ensemble, List<Clients.Operation> writes, int seed)
    {
        for (var i = 0; i < 10; i++)
        {
            foreach (var server in ensemble.World.Servers)
            {
                if (ensemble.ClientOf(server).IsConnected)
                    writes.Add(ensemble.Write(server));
            }

            ensemble.World.RunFor(TimeSpan.FromMicroseconds(seed % 11 * 100));
        }
    }

    private static WriteRequest ChangeSomething(ScriptedEnsemble ensemble)
    {
        var (chance, servers) = (ensemble.World.Chance, ensemble.World.Servers.Length);
        var id = chance.Next(1, servers + 1);
        var spec = ensemble.Spec(id, chance.Next(3) == 0 ? MemberRole.Observer : MemberRole.Participant);
        return chance.Next(4) switch
        {
            0 => new TransferLeadership(id),
            1 => new Reconfigure(null, $"{id}", null),
            2 => new Reconfigure(spec, $"{chance.Next(1, servers + 1)}", null),
            _ => new Reconfigure(spec, null, null),
        };
    }
}
