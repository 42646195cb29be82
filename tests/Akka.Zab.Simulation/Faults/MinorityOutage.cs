using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Runs;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Faults;

/// <summary>
/// Checks that a quorum recovers from random faults by itself. The servers that it can spare get a lasting fault just
/// when the random faults end.
/// </summary>
internal sealed class MinorityOutage(World world)
{
    private static readonly TimeSpan RecoversWithin = TimeSpan.FromSeconds(90);

    /// <summary>The servers that have a lasting fault now.</summary>
    public ServerSet Faulty { get; private set; }

    /// <summary>Injects the faults, waits for the others to commit a write, and repairs everything.</summary>
    /// <param name="withData">The servers that have not lost their data.</param>
    /// <exception cref="SimulationFailedException">The others commit none.</exception>
    public void Complete(ServerSet withData)
    {
        var healthy = ChooseServers(withData);
        if (Faulty.Count == 0)
            return;
        var faults = string.Join(", ", world.Servers.Where(server => Faulty.Contains(server.Id)).Select(Inject));
        world.Trace.Add(TraceKind.Fault, 0, 0, faults);
        var start = world.Now;
        var end = start + (long)RecoversWithin.TotalMicroseconds;
        while (!HasRecovered(healthy, start) && world.Now < end)
            world.RunFor(TimeSpan.FromMilliseconds(100));
        if (HasRecovered(healthy, start))
            CombinationGoals.Hit(world, CombinationGoals.MinorityOutage);
        // A reconfiguration that was in flight may have made the faulty servers necessary.
        else if (IsQuorum(healthy))
            throw new SimulationFailedException($"Recovery does not hold: a healthy quorum does not serve ({faults})");
        Faulty = default;
        world.Repair();
    }

    /// <summary>Chooses the faulty servers, the leader first, and returns the healthy ones that remain.</summary>
    private ServerSet ChooseServers(ServerSet healthy)
    {
        foreach (var server in world.Servers.OrderBy(one => (one != world.Leader, world.Chance.Next())).ToArray())
        {
            var one = new ServerSet(server.Id);
            if (IsQuorum(healthy.Except(one)) && world.Chance.Next(5) > 0)
                (healthy, Faulty) = (healthy.Except(one), Faulty.Or(one));
        }

        return healthy;
    }

    private string Inject(Server server)
    {
        // Only fast failover promises to do without a server that the others still hear.
        var hasFailover = world.Options is { Peers.Failover: not null, WithoutFailover: 0 };
        var kinds = LastingFault.All
            .Where(kind => hasFailover ? kind != LastingFault.PartlyCutOff : kind.IsSilent).ToArray();
        var fault = kinds[world.Chance.Next(kinds.Length)];
        fault.Inject(world, server);
        return $"server {server.Id} {fault.Name}";
    }

    private bool HasRecovered(ServerSet healthy, long since) =>
        world.Committed is [.., var last] && last.ProposedAt > since
        && world.Servers.All(one => one.Serves || !healthy.Contains(one.Id) || !world.Ensemble.Votes(one.Id));

    private bool IsQuorum(ServerSet servers) => ConfigurationsInUse().All(one => one.Quorum.IsReachedBy(servers));

    private IEnumerable<Ensemble> ConfigurationsInUse()
    {
        yield return world.Ensemble;
        foreach (var server in world.Servers)
        {
            foreach (var change in server.Stored.History.OpenChanges)
            {
                yield return Membership.Read(change)!;
                yield return world.EnsembleBefore(change);
            }

            if (server.Peer?.Membership is { } known && known.Latest != Ensemble.Unknown)
                yield return known.Latest;
            if (server.Peer?.Membership.Active is { } active && active != Ensemble.Unknown)
                yield return active;
        }
    }
}
