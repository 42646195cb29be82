using Akka.Zab.Simulation.Networks;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Faults;

/// <summary>A fault that is shorter than <c>sync-limit</c>, and returns. <see cref="End"/> ends every kind.</summary>
/// <param name="Name">Its name in traces and coverage goals.</param>
/// <param name="Inject">Starts it, given the leader and the number of the occurrence.</param>
internal sealed record RecurringFault(string Name, Action<World, Server, int> Inject)
{
    public static RecurringFault Outage { get; } =
        new("an outage between the servers", static (world, _, _) => Delay(world, static _ => true));

    public static IReadOnlyList<RecurringFault> All { get; } =
    [
        new("the leader pauses", static (_, leader, _) => leader.Pause()),
        new("the followers pause", PauseFollowers),
        new("the leader's disk stalls", static (_, leader, _) => leader.Disk.Hold()),
        new("disks stall in turn", static (world, _, turn) => world.Servers[turn % world.Servers.Length].Disk.Hold()),
        Outage,
        new("the leader cannot send", static (world, leader, _) => Delay(world, wire => wire.From == leader)),
        new("the leader cannot receive", static (world, leader, _) => Delay(world, wire => wire.To == leader)),
        new("the leader is busy", static (_, leader, _) => leader.ExtraWork = int.MaxValue),
    ];

    public static void End(World world)
    {
        world.Network.Release();
        world.Repair();
    }

    // TCP delivers what it has buffered when a short outage ends.
    private static void Delay(World world, Func<Wire, bool> affects) =>
        world.Network.Decide = wire => affects(wire) ? Fate.Held : Fate.AsUsual;

    private static void PauseFollowers(World world, Server leader, int turn)
    {
        foreach (var server in world.Servers.Where(server => server != leader))
            server.Pause();
    }
}
