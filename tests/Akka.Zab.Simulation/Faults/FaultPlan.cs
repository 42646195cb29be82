using Akka.Zab.Client;
using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.Disks;
using Akka.Zab.Simulation.Networks;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Faults;

/// <summary>
/// Does to a world whatever a server, a disk and a network may do to each other, at random times, as the seed chooses.
/// Every fault ends after a while; <see cref="StopAll"/> ends all of them.
/// </summary>
internal sealed partial class FaultPlan : IFaultSchedule
{
    private static readonly string[] Names =
    [
        "crash", "crash of the leader", "crash at a point", "crash at a point of the leader", "crash of all", "restart",
        "isolation", "one-way cut", "split", "heal", "weather", "broken connection", "slow disk", "stalled disk",
        "full disk", "pause", "clock jump", "wiped observer", "wiped voter", "client cut off", "silent client",
        "stop in good order", "change of the ensemble", "hand-over", "link breaks under load", "descheduled sessions",
        "learner misses its own writes", "long work", "disk goes back",
    ];

    private static readonly string[] CombinedNames = [.. Names, "runs alone"];

    private readonly World world;
    private readonly int meanGapMs;
    private readonly bool[] resting;
    private readonly MinorityOutage outage;
    private readonly StrayServer stray;
    private CrashPoint? armed;
    private Server? armedFor;
    private bool isOn;

    /// <param name="world">The world.</param>
    /// <param name="meanGapMs">How much time is between two faults on average, in milliseconds.</param>
    public FaultPlan(World world, int meanGapMs)
    {
        this.world = world;
        this.meanGapMs = meanGapMs;
        resting = new bool[world.Servers.Length + 1];
        outage = new MinorityOutage(world);
        stray = new StrayServer(world, StartLater);
        world.OnReached = OnReached;
        world.MayFail = (server, reason) =>
        {
            StartLater(server);
            return reason.Contains("disk full", StringComparison.Ordinal)
                || reason.Contains("has lost row", StringComparison.Ordinal) || stray.Explains(server, reason);
        };
    }

    public static IReadOnlyList<string> Kinds => Names;

    public void Start()
    {
        isOn = true;
        world.Clients.LeavesHalfOpen = true;
        Next();
    }

    /// <summary>The faults stop: everything is up, connected and fast again.</summary>
    public void StopAll()
    {
        isOn = false;
        armed = null;
        stray.End();
        world.Repair();
    }

    /// <summary>Runs a <see cref="MinorityOutage"/>, directly after <see cref="StopAll"/>.</summary>
    public void LeaveMinorityDown() => outage.Complete(ThatRemember());

    private void Next() => world.After(world.Chance.Next(1, meanGapMs * 2) * 1_000L, () =>
    {
        if (!isOn)
            return;
        var names = world.Options.IsCombined ? CombinedNames : Names;
        Do(names[world.Chance.Next(names.Length)]);
        Next();
    });

    private void Do(string kind)
    {
        if (Try(kind))
            world.Coverage.Hit($"fault: {kind}");
    }

    private bool Try(string kind)
    {
        var server = world.Servers[world.Chance.Next(world.Servers.Length)];
        var other = world.Servers[world.Chance.Next(world.Servers.Length)];
        switch (kind)
        {
            case "crash":
                return Crash(server);
            case "crash of the leader":
                return world.Leader is { } leader && Crash(leader);
            case "crash at a point":
                return Arm(null);
            case "crash at a point of the leader":
                return Arm(world.Leader);
            case "crash of all":
                return world.Chance.Next(3) == 0 && CrashAll();
            case "restart":
                return Restart(server);
            case "isolation":
                return Isolate(server);
            case "one-way cut":
                return CutOneWay(server, other);
            case "split":
                return Split();
            case "heal":
                world.Network.Heal();
                return true;
            case "weather":
                return ChangeWeather();
            case "broken connection":
                world.Network.BreakConnection(server, other);
                return server != other;
            case "slow disk":
                server.Disk.Manners = new DiskManners { WriteTime = 5_000, Jitter = world.Chance.Next(200_000) };
                Later(5_000, () => server.Disk.Manners = DiskManners.Good);
                return true;
            case "stalled disk":
                return Stall(server);
            case "full disk":
                server.Disk.Manners = new DiskManners { IsFull = true };
                Later(1_000, () => server.Disk.Manners = DiskManners.Good);
                return true;
            case "long work":
                server.ExtraWork = world.Chance.Next(2_000_000);
                return true;
            case "pause":
                return Pause(server);
            case "clock jump":
                server.Machine.ClockError = TimeSpan.FromSeconds(world.Chance.Next(-100_000, 100_000));
                return true;
            case "wiped observer":
                return Wipe(server, votes: false);
            case "disk goes back":
                return GoBack(server);
            case "wiped voter":
                return Wipe(server, votes: true);
            case "runs alone":
                return RunAlone(server);
            case "stop in good order":
                return Stop(server);
            case "change of the ensemble":
                return Administer(() => Change(server));
            case "hand-over":
                return Administer(() => new TransferLeadership(server.Id));
            case "link breaks under load":
                return BreakLinkUnderLoad();
            case "learner misses its own writes":
                return MissWrites();
            case "descheduled sessions":
                return DelayWrites();
            case "client cut off":
                return CutClient(server);
            default:
                return SilenceClient();
        }
    }

    private bool Crash(Server server)
    {
        if (!server.IsUp)
            return false;
        server.Crash(noticed: world.Chance.Next(3) > 0);
        StartLater(server);
        return true;
    }

    private bool Stop(Server server)
    {
        if (!server.IsUp || server.Machine.IsPaused)
            return false;
        server.BeginToStop();
        StartLater(server);
        return true;
    }

    private bool CrashAll()
    {
        foreach (var server in world.Servers)
            Crash(server);
        return true;
    }

    private bool Restart(Server server)
    {
        if (!server.IsUp)
            return false;
        server.Crash(noticed: true);
        server.Start();
        return true;
    }

    private bool Arm(Server? target)
    {
        var points = Enum.GetValues<CrashPoint>();
        armed = points[world.Chance.Next(points.Length)];
        armedFor = target;
        return true;
    }

    private void OnReached(Server server, CrashPoint point)
    {
        world.Coverage.Hit($"point: {point}");
        if (!isOn || armed != point || (armedFor is not null && armedFor != server) || world.Chance.Next(3) == 0)
            return;
        armed = null;
        world.Coverage.Hit($"crash at: {point}");
        Crash(server);
    }

    private bool Isolate(Server server)
    {
        world.Network.Isolate(server);
        Later(4_000, world.Network.Heal);
        return true;
    }

    private bool CutOneWay(Server from, Server to)
    {
        if (from == to)
            return false;
        world.Network.Cut(from, to);
        Later(4_000, world.Network.Heal);
        return true;
    }

    private bool Split()
    {
        var side = world.Chance.Next(1 << world.Servers.Length);
        foreach (var one in world.Servers)
        {
            foreach (var other in world.Servers)
            {
                if (((side >> one.Id) & 1) != ((side >> other.Id) & 1))
                    world.Network.Cut(one, other);
            }
        }

        Later(4_000, world.Network.Heal);
        return true;
    }

    private bool ChangeWeather()
    {
        world.Network.Weather = world.Chance.Next(6) switch
        {
            0 => new Weather { Loss = 0.02 },
            1 => new Weather { Break = 0.01 },
            2 => new Weather { Duplication = 0.02 },
            3 => new Weather { Reordering = 0.02 },
            4 => new Weather { Latency = 5_000, Jitter = 40_000 },
            _ => new Weather { Loss = 0.01, Duplication = 0.01, Reordering = 0.01, Jitter = 10_000 },
        };
        Later(3_000, () => world.Network.Weather = Weather.Calm);
        return true;
    }

    private bool Stall(Server server)
    {
        if (server.Disk.IsHeld)
            return false;
        server.Disk.Hold();
        Later(2_500, server.Disk.LetGo);
        return true;
    }

    private bool Pause(Server server)
    {
        if (server.Machine.IsPaused || !server.IsUp)
            return false;
        server.Pause();
        Later(4_000, () =>
        {
            if (server.Machine.IsPaused)
                server.Resume();
        });
        return true;
    }

    /// <summary>A learner joins the same leader again while its writes are pending, or proposed and not committed.</summary>
    private bool BreakLinkUnderLoad()
    {
        if (LoadLearner() is not { } learner)
            return false;
        foreach (var server in world.Servers.Where(server => server != learner && !server.Disk.IsHeld))
        {
            server.Disk.Hold();
            Later(200, server.Disk.LetGo);
        }

        return true;
    }

    /// <summary>A learner's writes are committed while it hears nothing. It may need a snapshot before its holds expire.</summary>
    private bool MissWrites()
    {
        if (LoadLearner() is not { } learner)
            return false;
        world.Network.Cut(world.Leader!, learner);
        Later(100, world.Network.Heal);
        return true;
    }

    /// <summary>A learner joins again before its sessions' writes have reached its peer.</summary>
    private bool DelayWrites() =>
        LoadLearner() is { } learner && learner.Taps.DelayWrites(world.Chance.Next(100_000));

    /// <summary>Has a client of a learner send two runs of writes, and breaks that learner's link soon after.</summary>
    private Server? LoadLearner()
    {
        var leader = world.Leader;
        var client = world.Clients.All.FirstOrDefault(client =>
            client is { IsAdministrator: false, IsConnected: true, IsClosing: false, Server.Serves: true } && client.Server != leader);
        if (leader is null || client?.Server is not { } learner)
            return null;
        Send();
        world.After(1_000, Send);
        world.After(world.Chance.Next(500, 4_000), () => world.Network.BreakConnection(learner, leader));
        return learner;

        void Send()
        {
            if (client is { IsConnected: true, IsClosing: false })
                client.Send(RequestMix.Pipeline(world.Chance, world.Clients.NextValue));
        }
    }

    private bool CutClient(Server server)
    {
        if (world.Clients.All.Count == 0)
            return false;
        var client = world.Clients.All[world.Chance.Next(world.Clients.All.Count)];
        world.Clients.Block(client, server);
        if (client.Server == server)
            client.Leave();
        Later(3_000, world.Clients.Unblock);
        return true;
    }

    private bool SilenceClient()
    {
        if (world.Clients.All.Count == 0)
            return false;
        var client = world.Clients.All[world.Chance.Next(world.Clients.All.Count)];
        if (!client.IsOn)
            return false;
        client.Vanish();
        Later(6_000, client.Start);
        return true;
    }

    private void StartLater(Server server)
    {
        if (resting[server.Id])
            return;
        resting[server.Id] = true;
        world.After(Delay(world.Chance.Next(4) == 0 ? 5_000 : 500), () =>
        {
            resting[server.Id] = false;
            if (!server.IsUp && !outage.Faulty.Contains(server.Id))
                server.Start();
        });
    }

    // The end of a fault is harmless after all faults have stopped, but it would end a minority's outage too.
    private void Later(int mostMs, Action action) => world.After(Delay(mostMs), () =>
    {
        if (outage.Faulty.Count == 0)
            action();
    });

    private long Delay(int mostMs) => world.Chance.Next(1, mostMs) * 1_000L;
}
