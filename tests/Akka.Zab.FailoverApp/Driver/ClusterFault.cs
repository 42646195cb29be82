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

    public static ClusterFault RestartOfOnlyNode { get; } = new("The only node restarts", 1, async (site, nodes) =>
    {
        await site.RestartAsync(nodes[0], onNewPort: false);
        return nodes;
    });

    /// <summary>The others must be served while the loop goes on, for at least two further crashes.</summary>
    public static ClusterFault CrashLoop { get; } = new("One node keeps crashing", 3, async (site, nodes) =>
    {
        await FillMailboxesAsync(site, nodes[0]);
        var began = NodeEvent.Now;
        for (var restarts = 0; restarts < 2 || !site.IsServed(nodes[1..]); restarts++)
        {
            if (NodeEvent.Now - began > Hang.Limit) throw new TimeoutException("The crash loop stalls the others.");
            await site.KillAsync(nodes[0]);
            // A supervisor backs off. Otherwise some member is always dead, and sharding cannot read its state.
            await Task.Delay(TimeSpan.FromSeconds(2 * restarts));
            await site.RestartAsync(nodes[0], onNewPort: true);
            await site.UntilAsync("it has started", nodes, () => Task.FromResult(site.HasStarted(nodes[0])));
            await Task.Delay(TimeSpan.FromSeconds(4));
        }
        await site.KillAsync(nodes[0]);
        return nodes[1..];
    });

    /// <summary>Every permit expires, and the first node that returns finds the others' ports closed.</summary>
    public static ClusterFault RestartOfProxies { get; } = new("All nodes' proxies restart", 3, async (site, nodes) =>
    {
        await FillMailboxesAsync(site, nodes[0]);
        foreach (var node in nodes) site.Reject(node);
        await Task.Delay(TimeSpan.FromSeconds(7));
        site.Accept(nodes[^1]);
        await Task.Delay(TimeSpan.FromSeconds(3));
        await site.HealAsync();
        return nodes;
    });

    /// <summary>The faults that the benchmark times.</summary>
    public static IReadOnlyList<ClusterFault> Timed { get; } =
    [
        RestartOfOnlyNode, CrashOfHalf, IsolationOfHalf, CrashOfMajority, CrashesInTurn, NetworkOutage,
        ServersWithMinority, LossOfServers,
    ];

    public static IReadOnlyList<ClusterFault> All { get; } = [.. Timed, CrashLoop, RestartOfProxies];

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

    private static Task FillMailboxesAsync(FailoverSite site, int host) =>
        site.IsLoaded ? site.FillMailboxesAsync(host, TimeSpan.FromSeconds(8)) : Task.CompletedTask;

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
