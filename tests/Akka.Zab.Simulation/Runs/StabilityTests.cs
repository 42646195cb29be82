using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.Networks;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Runs;

/// <summary>Disturbances that must cause no election, with the default timers.</summary>
public class StabilityTests
{
    private const int Rounds = 5;

    /// <summary>Three and five voters, each idle and under load.</summary>
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 4)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void All_servers_pause_together_for_600_ms(int seed) => PauseAll(seed, 600);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void All_servers_pause_together_for_seconds(int seed) => PauseAll(seed, seed * 4_000);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Each_server_pauses_for_250_ms(int seed) => KeepsItsLeader(seed, world =>
    {
        foreach (var server in Enumerable.Repeat(world.Servers, Rounds).SelectMany(static servers => servers))
        {
            server.Pause();
            Pass(world, 250);
            server.Resume();
            Pass(world, world.Chance.Next(200, 500));
        }
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_follower_flaps(int seed) => KeepsItsLeader(seed, sparesFollowers: false, disturb: world =>
    {
        var follower = LastFollower(world);
        for (var flap = 0; flap < 3 * Rounds; flap++)
        {
            world.Network.Isolate(follower, inbound: flap % 3 != 1, outbound: flap % 3 != 2);
            Pass(world, world.Chance.Next(50, 2_000));
            world.Network.Heal();
            Pass(world, world.Chance.Next(50, 1_000));
        }
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_follower_is_isolated_and_returns(int seed) =>
        KeepsItsLeader(seed, sparesFollowers: false, disturb: static world =>
        {
            world.Network.Isolate(LastFollower(world));
            Pass(world, 25_000);
            world.Network.Heal();
        });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void The_links_have_100_ms_of_delay(int seed) => KeepsItsLeader(
        seed, static world => Pass(world, 20_000), weather: new Weather { Latency = 100_000, Jitter = 10_000 });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void The_delay_of_the_links_rises_to_100_ms(int seed) => KeepsItsLeader(seed, static world =>
    {
        world.Network.Weather = new Weather { Latency = 100_000, Jitter = 10_000 };
        Pass(world, 10_000);
    });

    private static void PauseAll(int seed, int milliseconds) => KeepsItsLeader(seed, world =>
    {
        for (var round = 0; round < Rounds; round++)
        {
            // The servers neither stop nor resume at the same instant.
            foreach (var server in world.Servers)
            {
                world.After(world.Chance.Next(20_000), server.Pause);
                world.After((milliseconds * 1_000L) + world.Chance.Next(20_000), server.Resume);
            }

            Pass(world, milliseconds + world.Chance.Next(1_000, 2_000));
        }
    });

    private static void KeepsItsLeader(
        int seed, Action<World> disturb, bool sparesFollowers = true, Weather? weather = null)
    {
        using var world = new World(
            new WorldOptions { Seed = seed, Participants = seed % 2 == 0 ? 5 : 3, Peers = WorldOptions.Shipped });
        world.Network.Weather = weather ?? Weather.Calm;
        world.StartAll();
        AwaitService(world);
        if (seed > 2)
            new Workload(world, clients: 3, thinkMs: 200) { TimeoutMs = AvailabilityMonitor.SessionTimeoutMs }.Start();
        Pass(world, world.Chance.Next(1_000, 2_000));
        var (changesBefore, disturbed) = (world.Roles.Count, sparesFollowers ? 0 : LastFollower(world).Id);

        disturb(world);
        Pass(world, 2_000);
        AwaitService(world);

        Assert.DoesNotContain(world.Roles.Skip(changesBefore), change => change.Server != disturbed);
    }

    // The highest id wins an election between equal histories, so this follower is the most dangerous one.
    private static Server LastFollower(World world) => world.Servers.Last(server => server != world.Leader);

    private static void AwaitService(World world) => world.RunUntil(
        () => world.Servers.All(static server => server.Serves), Run.ServesAgainWithin, "that every server serves");

    private static void Pass(World world, int milliseconds) => world.RunFor(TimeSpan.FromMilliseconds(milliseconds));
}
