namespace Akka.Zab.FailoverApp;

/// <summary>A fault at which Akka's resolver ends every node that could serve, or never moves the actors.</summary>
/// <param name="Title">Names it in a table.</param>
/// <param name="Nodes">The nodes that it is meant for. A site may have fewer, but at least three.</param>
/// <param name="InjectAsync">
/// Causes the fault among the running nodes, of which the first has the lowest address. Returns the healthy ones.
/// </param>
public sealed record ClusterFault(string Title, int Nodes, Func<FailoverSite, int[], Task<int[]>> InjectAsync)
{
    public static ClusterFault CrashOfHalf { get; } = new("One of two nodes crashes", 2, async (site, nodes) =>
    {
        await site.KillAsync(nodes[0]);
        return nodes[1..];
    });

    public static ClusterFault IsolationOfHalf { get; } = new("One of two nodes is isolated", 2, async (site, nodes) =>
    {
        await site.IsolateAsync(nodes[0]);
        return nodes[1..];
    });

    public static ClusterFault CrashOfMajority { get; } = new("Two of three nodes crash", 3, async (site, nodes) =>
    {
        await Task.WhenAll(nodes[..2].Select(site.KillAsync));
        return nodes[2..];
    });

    public static ClusterFault CrashesInTurn { get; } = new("Two of five crash 17 s apart", 5, async (site, nodes) =>
    {
        await site.KillAsync(nodes[0]);
        await Task.Delay(TimeSpan.FromSeconds(17));
        await site.KillAsync(nodes[1]);
        return nodes[2..];
    });

    public static ClusterFault NetworkOutage { get; } = new("The network is gone for 40 s", 3, async (site, nodes) =>
    {
        await Task.WhenAll(site.Servers.Concat(nodes).Select(site.IsolateAsync));
        await Task.Delay(TimeSpan.FromSeconds(40));
        await site.HealAsync();
        return nodes;
    });

    public static ClusterFault ServersWithMinority { get; } = new(
        "The servers are with the smaller side of a partition", 3,
        (site, nodes) => SeparateAsync(site, nodes[..2], [.. nodes[2..], .. site.Servers], healthy: nodes[2..]))
    {
        NeedsServers = true,
    };

    public static ClusterFault LossOfServers { get; } = new("One node loses only the servers", 3, async (site, nodes) =>
    {
        var healthy = await SeparateAsync(site, nodes[..1], site.Servers, healthy: nodes[1..]);
        // Its actors answer for as long as their leases last.
        await site.UntilAsync("its actors have stopped", healthy, () => Task.FromResult(!site.RunsActors(nodes[0])));
        return healthy;
    })
    {
        NeedsServers = true,
    };

    public static IReadOnlyList<ClusterFault> All { get; } =
    [
        CrashOfHalf, IsolationOfHalf, CrashOfMajority, CrashesInTurn, NetworkOutage, ServersWithMinority,
        LossOfServers,
    ];

    /// <summary>True if the fault does not exist for Akka.NET alone.</summary>
    public bool NeedsServers { get; init; }

    /// <summary>Stops the spare nodes, causes the fault, and waits until the healthy ones are served.</summary>
    /// <param name="site">A site whose application is whole.</param>
    /// <param name="limit">How long after the start of the fault to wait.</param>
    public async Task<ClusterOutcome> RunAsync(FailoverSite site, TimeSpan limit)
    {
        int[] nodes = [.. site.Nodes.Take(Nodes)];
        foreach (var spare in site.Nodes.Except(nodes))
        {
            site[spare].Terminate();
            await site[spare].ExitAsync();
        }
        await site.UntilAsync("the nodes are served", nodes, () => Task.FromResult(site.IsWhole(nodes)));
        var began = NodeEvent.Now;
        var healthy = await InjectAsync(site, nodes);
        // The answers from before the fault must no longer count as recent.
        await Task.Delay(TimeSpan.FromSeconds(2.5));
        while (NodeEvent.Now - began < limit && healthy.Any(site.IsRunning) && !IsServed()) await Task.Delay(250);
        TimeSpan? duration = IsServed() ? NodeEvent.Now - began : null;
        return new ClusterOutcome(healthy, [.. healthy.Where(site.IsRunning)], duration);

        bool IsServed() => healthy.Where(site.IsRunning).ToArray() is [_, ..] running && site.IsServed(running);
    }

    private static Task<int[]> SeparateAsync(FailoverSite site, int[] these, int[] those, int[] healthy)
    {
        site.Cut(these, those);
        site.Cut(those, these);
        return Task.FromResult(healthy);
    }
}

/// <summary>What a <see cref="ClusterFault"/> did to the application.</summary>
/// <param name="Healthy">The hosts whose nodes could serve.</param>
/// <param name="Running">Those of them that still run.</param>
/// <param name="Duration">The time from the start of the fault until they got all answers again; null if never.</param>
public sealed record ClusterOutcome(int[] Healthy, int[] Running, TimeSpan? Duration);
