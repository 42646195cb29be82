namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>The faults of a <see cref="SampleSite"/>. Each returns the nodes that must survive it.</summary>
internal sealed class SampleFaults(SampleSite site, Random random, TimeSpan stableAfter)
{
    /// <summary>A short round has only the first.</summary>
    public Func<Task<int[]>>[] All =>
    [
        ServerLosesItsRouteAsync, ServersFailInTurnAsync, ServerLinksFailAsync, NodeCrashesAsync, NodePausesAsync,
        NodeLinksFailAsync, NodeStartsInPartitionAsync, PausedNodesAreReplacedAsync,
    ];

    async Task<int[]> ServerLosesItsRouteAsync()
    {
        site.Cut(Shuffled(site.Servers)[..1], site.Nodes);
        await WaitAsync(2, 2.5);
        return site.Nodes;
    }

    async Task<int[]> ServersFailInTurnAsync()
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
        return site.Nodes;
    }

    async Task<int[]> ServerLinksFailAsync()
    {
        for (var cuts = random.Next(1, 5); cuts > 0; cuts--)
        {
            CutOneWay(Shuffled(site.Servers)[0]);
            await WaitAsync(0, 0.6);
        }
        await WaitAsync(0.5, 2.5);
        return site.Nodes;
    }

    async Task<int[]> NodeCrashesAsync()
    {
        var nodes = Shuffled(site.Nodes);
        await site.KillAsync(nodes[0]);
        await WaitAsync(0, 2);
        return nodes[1..];
    }

    // Akka may down all nodes if one returns during its decision, or is indirectly connected.
    async Task<int[]> NodePausesAsync()
    {
        site.Pause(Shuffled(site.Nodes)[0]);
        await WaitAsync(0.3, 3.5);
        return [];
    }

    async Task<int[]> NodeLinksFailAsync()
    {
        CutOneWay(Shuffled(site.Nodes)[0]);
        await WaitAsync(0.3, 3);
        return [];
    }

    async Task<int[]> NodeStartsInPartitionAsync()
    {
        var nodes = Shuffled(site.Nodes);
        await ReplaceAsync(nodes[0], () => site.Cut(nodes[1..], [nodes[0], .. site.Servers]));
        return nodes[1..];
    }

    async Task<int[]> PausedNodesAreReplacedAsync()
    {
        var nodes = Shuffled(site.Nodes);
        await ReplaceAsync(nodes[0], () => Array.ForEach(nodes[1..], site.Pause));
        return [];
    }

    async Task ReplaceAsync(int node, Action separate)
    {
        site[node].Terminate();
        await site[node].ExitAsync();
        separate();
        site.StartIfEnded(node);
        await WaitAsync(2, 4);
    }

    void CutOneWay(int host)
    {
        var others = Shuffled([.. site.Servers, .. site.Nodes])[..random.Next(1, 7)];
        if (random.Next(2) == 0) site.Cut([host], others);
        else site.Cut(others, [host]);
    }

    int[] Shuffled(int[] hosts) => [.. hosts.OrderBy(_ => random.Next())];

    /// <summary>Waits for a random multiple of <c>stable-after</c>.</summary>
    Task WaitAsync(double least, double most) =>
        Task.Delay(stableAfter * double.Lerp(least, most, random.NextDouble()));
}
