using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Disks;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Faults;

/// <summary>A fault of one server that does not end by itself, and of which no other server is notified.</summary>
/// <param name="Name">Its name in traces and coverage goals.</param>
/// <param name="Inject">Starts it.</param>
/// <param name="IsSilent">True if no other server hears this one any more.</param>
internal sealed record LastingFault(string Name, Action<World, Server> Inject, bool IsSilent = false)
{
    /// <summary>A follower loses only its leader; a leader keeps some followers, but no quorum.</summary>
    public static LastingFault PartlyCutOff { get; } = new("partly cut off", CutPartly);

    public static IReadOnlyList<LastingFault> All { get; } =
    [
        new("frozen", static (_, server) => server.Pause(), IsSilent: true),
        new("without power", static (_, server) => server.Crash(noticed: false), IsSilent: true),
        new("cut off", static (world, server) => world.Network.Isolate(server), IsSilent: true),
        new("unplugged", Unplug, IsSilent: true),
        new("unable to receive", static (world, server) => world.Network.Isolate(server, outbound: false)),
        new("unable to send", static (world, server) => world.Network.Isolate(server, inbound: false), IsSilent: true),
        PartlyCutOff,
        // The real journal retries while its disk is full, so appends wait. Snapshots fail.
        new("disk full", static (_, server) => Stall(server, new DiskManners { IsFull = true })),
        new("disk hung", static (_, server) => Stall(server, new DiskManners { HoldsSnapshots = true })),
        new("disk very slow", static (world, server) => server.Disk.Manners = Slow(world.Chance)),
        // The server stops at its next write, and its supervisor starts it again.
        new("disk failing", static (_, server) => server.Disk.Manners = new DiskManners { IsFull = true }),
    ];

    private static DiskManners Slow(Random chance) =>
        new() { WriteTime = chance.Next(1_000_000, 7_000_000), Jitter = 1_000_000 };

    private static void Stall(Server server, DiskManners manners)
    {
        server.Disk.Manners = manners;
        server.Disk.Hold();
    }

    private static void Unplug(World world, Server server)
    {
        world.Network.Isolate(server);
        world.Clients.Unplug(server);
    }

    private static void CutPartly(World world, Server server)
    {
        if (world.Leader is { } leader && leader != server)
        {
            world.Network.CutBothWays(server, leader);
            return;
        }

        var reached = new ServerSet(server.Id);
        foreach (var other in world.Servers.Where(other => other != server))
        {
            if (other.Votes && !world.Ensemble.Quorum.IsReachedBy(reached.Or(new ServerSet(other.Id))))
                reached.Add(other.Id);
            else
                world.Network.CutBothWays(server, other);
        }
    }
}
