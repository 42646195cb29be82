using Akka.Actor;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Networks;
using Akka.Zab.Simulation.Worlds;
using static Akka.Zab.Simulation.Runs.WorldSteps;

namespace Akka.Zab.Simulation.Rules;

/// <summary>Failover stays short unless that would keep a dead session, and works on slow links.</summary>
internal static class FailoverRules
{
    private const int ShortMs = 1_200;

    public static IEnumerable<Rule> All =>
    [
        new("stops and crashes do not add up", StopsDoNotAddUp,
            Rule.OnWire<LinkBroken>(static broken => broken with { Code = LinkEnd.Other })),
        new("necessary elections do not add up", FailuresDoNotAddUp, Rule.Every(100, static server =>
            Array.ForEach([1, 2, 3], other => server.Peer!.Backoff.OnJoin(other, TimeSpan.Zero)))),
        new("a dead session keeps the back-off", DeadSessionKeepsBackoff,
            Rule.Every(100, static server => server.Peer!.Backoff.OnSessionsSettled(server.Peer.Host.Awake))),
        new("a join outlasts the round trip", ElectsAt(450, withinSeconds: 5), Fire(PeerTimer.JoinAgain, 250)),
        new("a join outlasts a round trip of 1 s", ElectsAt(1_000, withinSeconds: 20), Fire(PeerTimer.JoinAgain, 250)),
        new("a round outlasts the round trip", ElectsAt(1_600, withinSeconds: 40), Fire(PeerTimer.Round, 1_100))
        {
            Participants = 5,
        },
        new("an outage does not lengthen the rounds", OutageKeepsRoundsShort,
            Rule.Every(1_000, static server => server.Peer!.Backoff.OnRoundTooShort())),
    ];

    private static void StopsDoNotAddUp(World world)
    {
        Start(world);
        for (var i = 0; i < 6; i++)
        {
            var leader = world.Leader!;
            if (i % 2 == 0)
                leader.PeerRef.Tell(new LeaveLead(), ActorRefs.Nobody);
            Pass(world, 100);
            leader.Crash();
            Pass(world, 500);
            leader.Start();
            Pass(world, 1_500);
        }

        Assert.InRange(FreezeLeader(world, absentMs: 0), 0, ShortMs);
    }

    private static void FailuresDoNotAddUp(World world)
    {
        Start(world);
        Connect(world, world.Leader!, 10_000);
        for (var i = 0; i < 5; i++)
        {
            Assert.InRange(FreezeLeader(world, absentMs: 2_000), 0, ShortMs);
            Pass(world, 4_000);
        }
    }

    private static void DeadSessionKeepsBackoff(World world)
    {
        Start(world);
        Connect(world, world.Leader!, 30_000).Vanish();
        Pass(world, 2_000);
        for (var i = 0; i < 3; i++)
            FreezeLeader(world, absentMs: 2_000);
        Assert.Equal(8, world.Leader!.Peer!.Backoff.Factor);
    }

    private static void OutageKeepsRoundsShort(World world)
    {
        Start(world);
        world.Network.Isolate(world.Servers[0]);
        Pass(world, 30_000);
        Assert.Equal(TimeSpan.FromSeconds(1), world.Servers[0].Peer!.Backoff.ForRound(TimeSpan.FromSeconds(1)));
    }

    private static Action<World> ElectsAt(int roundTripMs, int withinSeconds) => world =>
    {
        Start(world);
        world.Network.Weather = new Weather { Latency = roundTripMs * 500, Jitter = 10_000 };
        world.Leader!.Crash();
        Pass(world, 100);
        world.RunUntil(
            () => world.Servers.Count(static server => server is { Serves: true, Serving.Epoch: > 1 }) >= 2,
            TimeSpan.FromSeconds(withinSeconds), "a new epoch");
    };

    private static Action<World> Fire(PeerTimer timer, int intervalMs) =>
        Rule.Every(intervalMs, server => server.PeerRef.Tell(timer, ActorRefs.NoSender));
}
