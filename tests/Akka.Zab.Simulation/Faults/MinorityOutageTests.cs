using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Faults;

public class MinorityOutageTests
{
    [Fact]
    public void A_quorum_that_does_not_recover_fails_the_run()
    {
        using var world = new World(seed: 1);
        world.StartAll();
        new Workload(world, clients: 1, thinkMs: 100).Start();
        world.RunUntil(() => world.Committed.Count > 0, TimeSpan.FromSeconds(20));
        Array.ForEach(world.Servers, server => world.Network.Isolate(server));

        var failure = Assert.Throws<SimulationFailedException>(
            () => new MinorityOutage(world).Complete(world.Beginning.All));

        Assert.StartsWith("Recovery does not hold", failure.Message, StringComparison.Ordinal);
    }
}
