using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.Networks;
using Akka.Zab.Simulation.RealClients;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Faults;

/// <summary>
/// Disturbs the real clients and their connections. Each run uses only some kinds of fault, so that a bug which one of
/// them finds at once does not hide the others.
/// </summary>
internal sealed class RealClientFaults(World world) : IFaultSchedule
{
    private const int MeanGapMs = 1_000;

    private static readonly (string Name, Action<RealClientFaults, RealClient, ClientLink> Inject)[] Kinds =
    [
        ("pause", static (faults, client, _) => faults.Pause(client)),
        ("lost replies", static (faults, client, link) => faults.LoseReplies(client, link)),
        ("silent connection", static (_, _, link) => link.IsBlocked = true),
        ("half-open connection", static (faults, client, link) => faults.SyncLate(client, link)),
        ("oversized write", static (_, client, _) =>
            client.Call(CallKind.Write, CallKind.OversizedWrite, CallKind.Read)),
    ];

    private int[] chosen = [];
    private bool isOn;

    public static IEnumerable<string> Goals => Kinds.Select(static kind => Goal(kind.Name));

    public void Start()
    {
        chosen = [.. Enumerable.Range(0, Kinds.Length).Where(_ => world.Chance.Next(2) == 0)];
        isOn = chosen.Length > 0;
        Next();
    }

    public void StopAll()
    {
        isOn = false;
        foreach (var client in world.Clients.Real)
            client.Process.Resume();
    }

    private static string Goal(string kind) => $"fault of a real client: {kind}";

    private void Next() => Later(world.Chance.Next(MeanGapMs * 2_000), () =>
    {
        var client = world.Clients.Real[world.Chance.Next(world.Clients.Real.Count)];
        if (client is { Process.IsPaused: false, Host.Link: { } link })
        {
            var (name, inject) = Kinds[chosen[world.Chance.Next(chosen.Length)]];
            world.Coverage.Hit(Goal(name));
            world.Trace.Add(TraceKind.Client, client.Host.Id, link.Server.Id, name);
            inject(this, client, link);
        }

        Next();
    });

    /// <summary>Pauses a client until its session is about to expire, or just has. Then it writes at once.</summary>
    private void Pause(RealClient client)
    {
        var tick = (int)world.Options.Peers.Tick.TotalMicroseconds;
        client.Process.Pause();
        client.Process.WhenAwake(() => client.Call(CallKind.Write));
        var timeout = (long)client.SessionTimeout.TotalMicroseconds;
        Later(timeout + world.Chance.Next(-tick / 2, tick), client.Process.Resume);
    }

    /// <summary>Lets calls take effect without their replies. The connection then breaks, or stays silent.</summary>
    private void LoseReplies(RealClient client, ClientLink link)
    {
        var host = client.Host;
        link.LosesReplies = true;
        client.Call(world.Chance.Next(3) switch
        {
            0 => [CallKind.Read, CallKind.Write],
            1 => [CallKind.Write, CallKind.Read],
            _ => [CallKind.Write, CallKind.RefusedWrite, CallKind.Write],
        });
        if (world.Chance.Next(3) > 0)
            Later(world.Chance.Next(50_000), () => host.Lost(link));
    }

    /// <summary>
    /// Leaves a sync on a half-open connection, and lets it arrive just before a sync, a read and a write on the next
    /// one. The servers are distant meanwhile, so that a disk is faster than a round trip.
    /// </summary>
    private void SyncLate(RealClient client, ClientLink old)
    {
        var latency = world.Chance.Next(2_000, 10_000);
        world.Network.Weather = new Weather { Latency = latency };
        Later(30 * latency, () => world.Network.Weather = Weather.Calm);
        world.Clients.Strand(old);
        client.Call(CallKind.Sync);
        client.Host.Lost(old);
        Later(world.Chance.Next(4 * latency, 16 * latency), () =>
        {
            if (client.Host.Link is null || !world.Clients.EndHalfOpen(old))
                return;
            world.Coverage.Hit(RealClientGoals.LateSync);
            client.Process.After(
                world.Chance.Next(2 * latency), () => client.Call(CallKind.Sync, CallKind.Read, CallKind.Write));
        });
    }

    private void Later(long microseconds, Action action) => world.After(microseconds, () =>
    {
        if (isOn)
            action();
    });
}
