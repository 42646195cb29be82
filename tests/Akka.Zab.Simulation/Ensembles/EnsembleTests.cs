using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Networks;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Ensembles;

/// <summary>Servers elect, write, crash and go on, in whatever order messages and disks choose.</summary>
public class EnsembleTests
{
    /// <summary>So little history in memory that learners need the journal.</summary>
    private static readonly PeerSettings Forgetful =
        new WorldOptions().Peers with { HistoryInMemory = 400, MaxBehind = 0 };

    public static TheoryData<int> Seeds => ScriptedEnsemble.Seeds;

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Three_servers_elect_write_lose_their_leader_and_go_on(int seed)
    {
        using var ensemble = ScriptedEnsemble.Serving(new WorldOptions { Seed = seed });
        var first = ensemble.Leader;
        var acknowledged = ensemble.WriteAtLast(first, 20);
        ensemble.AwaitDone(acknowledged);
        ensemble.Write(first);
        ensemble.World.RunFor(TimeSpan.FromMicroseconds(seed % 7 * 200));

        first.Crash();
        ensemble.Until(() => ensemble.World.Leader is not null);
        var second = ensemble.Leader;
        Assert.NotEqual(first, second);
        var later = ensemble.WriteAtLast(second);
        ensemble.AwaitDone(later);

        HasAll(ensemble.AllIsWell(), acknowledged.Concat(later));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Tier", "System")]
    public void Whatever_crashes_is_cut_off_and_gets_lost_no_delivered_write_is_ever_undone(int seed)
    {
        // Every other run keeps so little in memory that learners need the journal, and every fourth so little in the
        // journal that they need snapshots; every third has an observer.
        using var ensemble = new ScriptedEnsemble(new WorldOptions
        {
            Seed = seed,
            Observers = seed % 3 == 0 ? 1 : 0,
            Peers = seed % 2 == 0 ? Forgetful : Forgetful with { HistoryInMemory = 1 << 20 },
            SnapshotAfterTxns = seed % 4 == 0 ? 5 : 200,
            KeepSnapshots = seed % 4 == 0 ? 1 : 2,
        });
        var (world, chance) = (ensemble.World, ensemble.World.Chance);
        world.StartAll();
        for (var i = 0; i < 400; i++)
        {
            world.RunFor(TimeSpan.FromMilliseconds(chance.Next(12)));
            var server = world.Servers[chance.Next(world.Servers.Length)];
            switch (chance.Next(14))
            {
                case 0 when server.IsUp:
                    server.Crash(noticed: chance.Next(3) > 0);
                    break;
                case 1 when chance.Next(4) == 0:
                    CrashWithTheLeader(world, server);
                    break;
                case 2 when chance.Next(3) == 0:
                    DeposeTheLeader(ensemble);
                    break;
                case 1 or 2 when !server.IsUp:
                    server.Start();
                    break;
                case 3:
                    ensemble.LoseOne();
                    break;
                case 4:
                    world.Network.Cut(server, world.Servers[chance.Next(world.Servers.Length)]);
                    break;
                case 5 or 6:
                    world.Network.Heal();
                    break;
                case 7:
                    ensemble.StandStill(TimeSpan.FromMilliseconds(chance.Next(1500)));
                    break;
                default:
                    ensemble.AskSomething(server);
                    break;
            }
        }

        ensemble.AllIsWell();
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_follower_whose_disk_stalls_is_disconnected_without_delaying_the_others_and_catches_up_later(int seed)
    {
        using var ensemble = ScriptedEnsemble.Serving(new WorldOptions { Seed = seed, Peers = Forgetful });
        var leader = ensemble.Leader;
        var slow = ensemble.World.Servers.First(server => server != leader);
        var wasLetGo = false;
        ensemble.World.Network.OnSent = wire =>
            wasLetGo |= wire.From == leader && wire.To == slow && wire.Message is LinkBroken;
        slow.Disk.Hold();

        for (var i = 0; i < 40; i++)
            ensemble.AwaitDone(ensemble.WriteAtLast(leader));

        Assert.True(wasLetGo);
        Assert.False(slow.Serves);
        slow.Disk.LetGo();
        ensemble.Until(ensemble.MembersHaveCaughtUp);
        Assert.Equal(leader, ensemble.Leader);
        ensemble.AllIsWell();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Tier", "System")]
    public void A_snapshot_whose_link_breaks_resumes_where_it_stopped(int seed)
    {
        // A leader keeps twice the batches in flight, and prefers them because a snapshot leaves a gap in the history.
        var settings = Forgetful with { SnapshotChunksInFlight = 2, MaxOutstandingBatches = 1 };
        using var ensemble = ScriptedEnsemble.Serving(
            new WorldOptions { Seed = seed, Peers = settings, SnapshotAfterTxns = 1, KeepSnapshots = 1 });
        var leader = ensemble.Leader;
        var away = ensemble.World.Servers.First(server => server != leader);
        away.Crash();
        for (var i = 0; i < 6; i++)
        {
            ensemble.Until(() => ensemble.ClientOf(leader).IsConnected);
            ensemble.AwaitDone(ensemble.Write(leader, SnapshotCodec.MaxChunkBytes));
        }

        var chunks = 0;
        ensemble.World.Network.OnSent = wire =>
            chunks += wire.From == leader && wire.To == away && wire.Message is SyncSnapshot ? 1 : 0;
        away.Start();
        ensemble.Until(() => chunks > seed);
        // The messages in flight are lost, and only their receiver notices.
        ensemble.World.Network.Cut(leader, away);
        ensemble.World.Network.Heal();
        away.PeerRef.Tell(new ServerUnreachable(leader.Id), ActorRefs.NoSender);
        ensemble.Until(() => away.Serves);

        // The snapshot has six large znodes and their parent; only the chunks in flight when the link broke are sent twice.
        Assert.InRange(chunks, 7, 7 + settings.SnapshotChunksInFlight);
        ensemble.AllIsWell();
    }

    [Fact]
    public void An_idle_leader_records_a_step_of_its_own_clock_only()
    {
        using var ensemble = ScriptedEnsemble.Serving(new WorldOptions());
        ensemble.AwaitDone(ensemble.WriteAtLast(ensemble.Leader));

        foreach (var server in ensemble.World.Servers)
            server.Machine.ClockError -= TimeSpan.FromSeconds(server == ensemble.Leader ? 60 : 9);
        ensemble.World.RunFor(TimeSpan.FromSeconds(1));

        var mark = ensemble.World.Committed.Select(one => one.Txn).Where(txn => txn.Body is CheckTxn).ToArray();
        Assert.Equal(2, mark.Length);
        Assert.InRange(mark[0].Header.Time - mark[1].Header.Time, 59_990, 60_010);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void All_servers_crash_at_once_and_every_delivered_write_is_there_afterwards(int seed)
    {
        using var ensemble = ScriptedEnsemble.Serving(new WorldOptions { Seed = seed });
        ensemble.WriteAtLast(ensemble.Leader, 10);
        ensemble.World.RunFor(TimeSpan.FromMicroseconds(500 + (seed * 50)));
        var delivered = ensemble.World.Committed.Select(committed => committed.Txn.Body).OfType<CreateTxn>().ToArray();

        foreach (var server in ensemble.World.Servers)
            server.Crash(noticed: false);

        var tree = ensemble.AllIsWell();
        Assert.All(delivered, create => Assert.True(tree.TryGet(create.Path, out _)));
    }

    [Fact]
    public void A_leader_that_stops_cleanly_is_replaced_before_any_timeout()
    {
        using var ensemble = ScriptedEnsemble.Serving(new WorldOptions { Seed = 3 });
        var first = ensemble.Leader;

        first.BeginToStop();

        ensemble.Until(
            () => ensemble.World.Leader is { } leader && leader != first, ensemble.World.Options.Peers.Tick);
    }

    [Fact]
    public void The_same_seed_is_the_same_run()
    {
        Assert.Equal(TraceOf(5), TraceOf(5));
        Assert.NotEqual(TraceOf(5), TraceOf(6));

        static string TraceOf(int seed)
        {
            using var ensemble = ScriptedEnsemble.Serving(new WorldOptions { Seed = seed, KeepTrace = true });
            ensemble.WriteAtLast(ensemble.Leader, 30);
            ensemble.World.RunFor(TimeSpan.FromSeconds(1));
            return ensemble.World.Trace.ToString();
        }
    }

    private static void HasAll(ZnodeTree tree, IEnumerable<Clients.Operation> writes) =>
        Assert.All(writes, write => Assert.True(tree.TryGet(((Create)write.Request).Path, out _)));

    /// <summary>The leader is cut off; the others elect a new one while it still believes that it leads.</summary>
    private static void DeposeTheLeader(ScriptedEnsemble ensemble)
    {
        var (world, chance) = (ensemble.World, ensemble.World.Chance);
        if (world.Leader is not { } deposed)
            return;
        foreach (var other in world.Servers.Where(other => other != deposed))
        {
            world.Network.CutBothWays(deposed, other);
            if (other.IsReachable)
                other.PeerRef.Tell(new ServerUnreachable(deposed.Id), ActorRefs.NoSender);
        }

        for (var i = 0; i < 12; i++)
        {
            world.RunFor(TimeSpan.FromMilliseconds(chance.Next(40)));
            ensemble.AskSomething(deposed);
            ensemble.AskSomething(world.Servers[chance.Next(world.Servers.Length)]);
        }

        world.Network.Heal();
    }

    /// <summary>The leader and another server crash together; the leader stays down for a while.</summary>
    private static void CrashWithTheLeader(World world, Server server)
    {
        var leader = world.Leader;
        foreach (var crashed in new[] { leader, server }.Distinct())
        {
            if (crashed is { IsUp: true })
                crashed.Crash();
        }

        foreach (var other in world.Servers)
        {
            if (!other.IsUp && other != leader)
                other.Start();
        }

        world.RunFor(TimeSpan.FromMilliseconds(300));
    }
}
