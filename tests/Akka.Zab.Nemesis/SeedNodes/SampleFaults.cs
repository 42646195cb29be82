namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>What must hold from the start of a fault until the recovery from it.</summary>
/// <param name="Survivors">The nodes that keep running.</param>
/// <param name="Disturbances">The most elections, and restarts of each server; null if a server is faulty.</param>
internal sealed record Expected(int[] Survivors, int? Disturbances = null);

/// <summary>The faults of an <see cref="ApplicationSite"/>.</summary>
/// <param name="site">The site.</param>
/// <param name="random">Chooses hosts and times.</param>
/// <param name="stableAfter">The unit of those times.</param>
/// <param name="isEvicting">True if the ensemble decides who is downed, and so keeps the nodes that reach it.</param>
internal sealed class SampleFaults(ApplicationSite site, Random random, TimeSpan stableAfter, bool isEvicting)
{
    /// <summary>A short round has only the first.</summary>
    public Func<Task<Expected>>[] All =>
    [
        ServerLosesItsRouteAsync, ServersFailInTurnAsync, ServerLinksFailAsync, NodeCrashesAsync, NodePausesAsync,
        NodeLinksFailAsync, NodeStartsInPartitionAsync, PausedNodesAreReplacedAsync, NodeLosesItsRouteAsync,
        AllNodesPauseAsync, NodeThenServerCrashAsync, ServerThenNodeCrashAsync,
    ];

    private async Task<Expected> ServerLosesItsRouteAsync()
    {
        site.Cut(Shuffled(site.Servers)[..1], site.Nodes);
        await WaitAsync(2, 2.5);
        return new(site.Nodes);
    }

    private async Task<Expected> ServersFailInTurnAsync()
    {
        foreach (var server in Shuffled(site.Servers))
        {
            var kind = random.Next(3);
            if (kind == 0) await site.KillAsync(server);
            else if (kind == 1) site.Pause(server);
            else site.Cut(site.Nodes, [server]);
            await WaitAsync(0.1, 0.8);
        }
        await WaitAsync(0, 2);
        return new(site.Nodes);
    }

    private async Task<Expected> ServerLinksFailAsync()
    {
        for (var cuts = random.Next(1, 5); cuts > 0; cuts--)
        {
            CutOneWay(Shuffled(site.Servers)[0]);
            await WaitAsync(0, 0.6);
        }
        await WaitAsync(0.5, 2.5);
        return new(site.Nodes);
    }

    private async Task<Expected> NodeCrashesAsync()
    {
        var nodes = Shuffled(site.Nodes);
        await site.KillAsync(nodes[0]);
        await WaitAsync(0, 2);
        return new(nodes[1..], Disturbances: 0);
    }

    // Host 1 leads the cluster. If it crashes shortly before its decision, Akka downs all nodes.
    private Task<Expected> NodeThenServerCrashAsync() =>
        CrashInTurnAsync(site.Nodes, [.. site.Servers.Except([1])], 0.4, 1.3);

    private Task<Expected> ServerThenNodeCrashAsync() => CrashInTurnAsync(site.Servers, site.Nodes, 0, 1.2);

    private async Task<Expected> CrashInTurnAsync(int[] first, int[] second, double leastGap, double mostGap)
    {
        int[] crashed = [Shuffled(first)[0], Shuffled(second)[0]];
        await site.KillAsync(crashed[0]);
        await WaitAsync(leastGap, mostGap);
        await site.KillAsync(crashed[1]);
        await WaitAsync(2, 2.2);
        return new([.. site.Nodes.Except(crashed)]);
    }

    private async Task<Expected> NodeLosesItsRouteAsync()
    {
        var nodes = Shuffled(site.Nodes);
        site.Cut(nodes[..1], site.Servers);
        await WaitAsync(4, 6);
        return new(isEvicting ? nodes[1..] : nodes, Disturbances: 1);
    }

    private async Task<Expected> AllNodesPauseAsync()
    {
        Array.ForEach(site.Nodes, site.Pause);
        await WaitAsync(2, 3);
        return new(site.Nodes, Disturbances: 0);
    }

    // Akka may down all nodes if one returns during its decision, or is indirectly connected.
    private async Task<Expected> NodePausesAsync()
    {
        site.Pause(Shuffled(site.Nodes)[0]);
        await WaitAsync(0.3, 3.5);
        return new([], Disturbances: 1);
    }

    private async Task<Expected> NodeLinksFailAsync()
    {
        CutOneWay(Shuffled(site.Nodes)[0]);
        await WaitAsync(0.3, 3);
        return new([], Disturbances: 1);
    }

    private async Task<Expected> NodeStartsInPartitionAsync()
    {
        var nodes = Shuffled(site.Nodes);
        await ReplaceAsync(nodes[0], () => site.Cut(nodes[1..], [nodes[0], .. site.Servers]));
        // The new node evicts the others, unless the servers down them first.
        return new(isEvicting ? [] : nodes[1..]);
    }

    private async Task<Expected> PausedNodesAreReplacedAsync()
    {
        var nodes = Shuffled(site.Nodes);
        await ReplaceAsync(nodes[0], () => Array.ForEach(nodes[1..], site.Pause));
        return new([], Disturbances: 1);
    }

    private async Task ReplaceAsync(int node, Action separate)
    {
        site[node].Terminate();
        await site[node].ExitAsync();
        separate();
        site.StartIfEnded(node);
        await WaitAsync(2, 4);
    }

    private void CutOneWay(int host)
    {
        var others = Shuffled([.. site.Servers, .. site.Nodes])[..random.Next(1, 7)];
        if (random.Next(2) == 0) site.Cut([host], others);
        else site.Cut(others, [host]);
    }

    private int[] Shuffled(int[] hosts) => [.. hosts.OrderBy(_ => random.Next())];

    /// <summary>Waits for a random multiple of <c>stable-after</c>.</summary>
    private Task WaitAsync(double least, double most) =>
        Task.Delay(stableAfter * double.Lerp(least, most, random.NextDouble()));
}
