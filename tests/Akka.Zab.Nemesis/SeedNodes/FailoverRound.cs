using Akka.Zab.FailoverApp;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>
/// Runs a fenced singleton, Akka's singleton and persistent entities through faults, with <c>WithZabDowning</c> if the
/// seed is odd. After each fault, the application must answer again, and <see cref="Overlaps"/> and
/// <see cref="LateWork"/> must find nothing.
/// </summary>
internal sealed class FailoverRound(FailoverSite site, Random random)
{
    public const string Mode = "Failover";

    // The first outlasts a takeover. The second fits into a clean stop.
    private static readonly TimeSpan _longBacklog = TimeSpan.FromSeconds(20), _shortBacklog = TimeSpan.FromSeconds(3);

    private static readonly NodeFault[] _shortRound =
        [NodeFault.Kill, NodeFault.Rejection, NodeFault.Freeze, NodeFault.Isolation, NodeFault.BridgedCut];

    private static readonly ClusterFault[] _shortRoundOfCluster =
        [ClusterFault.ServersWithMinority, ClusterFault.CrashLoop, ClusterFault.RestartOfProxies];

    /// <summary>Runs one round. A long one has every fault, including the <see cref="SampleFaults"/>.</summary>
    public static async Task RunAsync(SiteSetup setup)
    {
        Console.WriteLine(setup);
        // After an outage, a busy machine needs the whole of stable-after until all nodes have returned.
        var settings = $"{SiteSetup.Timers}\nakka.cluster.split-brain-resolver.stable-after = 20s";
        await using var site = new FailoverSite(setup.Network, setup.Folder, setup.Servers, setup.Nodes, settings)
        {
            IsLoaded = true,
            IsEarly = setup.Seed % 2 == 1,
        };
        await new FailoverRound(site, new Random(setup.Seed)).RunAsync(setup.IsShort);
        LogFlood.AssertNone(site.ServerLogs);
    }

    private async Task RunAsync(bool isShort)
    {
        (string Name, Func<Task<int[]>> InjectAsync)[] faults =
        [
            .. (isShort ? _shortRound : Enum.GetValues<NodeFault>()).Select(FaultOfLeader),
            .. (isShort ? _shortRoundOfCluster : ClusterFault.All).Select(FaultOfCluster),
            .. (isShort ? [] : new SampleFaults(site, random, SiteSetup.StableAfter, isEvicting: true).All)
                .Select(FaultOfAnybody),
        ];
        random.Shuffle(faults);
        await site.StartAsync();
        // The bad request is last, because it moves the fenced singleton away from the node that has Akka's.
        foreach (var (name, injectAsync) in faults.Append(("BadRequest", RepeatBadRequestAsync)))
        {
            Console.WriteLine($"  {DateTime.UtcNow:HH:mm:ss} {name}");
            var events = await site.RecoverAsync(await injectAsync());
            string[] violations =
            [
                .. LateWork.FindMissingEvents(events).Take(5).Select(stored => $"A successor lacks {stored}"),
                .. LateWork.FindJobs(events).DistinctBy(job => job.Key).Select(job => $"A replaced actor began {job}"),
                .. Overlaps.Find(events).Select(overlap => $"{overlap}"),
            ];
            Assert.True(violations.Length == 0, string.Join('\n', violations));
        }
    }

    /// <summary>A request always fails, while nodes pause briefly. No node may end.</summary>
    private async Task<int[]> RepeatBadRequestAsync()
    {
        var sender = site.Nodes[random.Next(site.Nodes.Length)];
        site.RepeatBadRequest(sender, isOn: true);
        for (var pauses = 0; pauses < 3; pauses++)
        {
            var terms = CountTerms();
            await site.UntilAsync("two more terms start", site.Nodes, () => Task.FromResult(CountTerms() >= terms + 2));
            await WaitAsync(maxSeconds: 1);
            site.Pause(site.Nodes[random.Next(site.Nodes.Length)]);
            await WaitAsync(maxSeconds: 1.5);
            await site.HealAsync();
        }
        site.RepeatBadRequest(sender, isOn: false);
        return site.Nodes;

        int CountTerms() => site.Events.Count(one => one is { Kind: EventKind.Started, Key: ActorKeys.Fenced });
    }

    private Task WaitAsync(double maxSeconds) => Task.Delay(TimeSpan.FromSeconds(maxSeconds * random.NextDouble()));

    /// <summary>A fault of the fenced singleton's busy node. The other nodes must take over while it lasts.</summary>
    private (string, Func<Task<int[]>>) FaultOfLeader(NodeFault fault)
    {
        return ($"{fault}", InjectAsync);

        async Task<int[]> InjectAsync()
        {
            var host = site.HostOf(ActorKeys.Fenced);
            await site.FillMailboxesAsync(host, fault == NodeFault.CleanStop ? _shortBacklog : _longBacklog);
            await WaitAsync(maxSeconds: 1);
            var outage = await site.FailAsync(host, fault);
            var seconds = outage.DurationOf(outage.Keys, site.Events)!.Value.TotalSeconds;
            Console.WriteLine($"    {string.Join(", ", outage.Keys)} moved in {seconds:0.0} s");
            int[] survivors = [.. site.Nodes.Except([host])];
            // The journal then accepts the write that the frozen entity had begun.
            if (fault == NodeFault.Freeze) await site.AwaitSnapshotsAsync(outage, survivors);
            return survivors;
        }
    }

    /// <summary>A fault that Akka's resolver answers wrongly. Every healthy node must stay, and be served.</summary>
    private (string, Func<Task<int[]>>) FaultOfCluster(ClusterFault fault)
    {
        return (fault.Title, InjectAsync);

        async Task<int[]> InjectAsync()
        {
            var outcome = await fault.RunAsync(site, Hang.Limit);
            Assert.Equal(outcome.Healthy, outcome.Running);
            Console.WriteLine($"    served again after {Assert.NotNull(outcome.Duration).TotalSeconds:0.0} s");
            return outcome.Healthy;
        }
    }

    /// <summary>A fault of random length. Any node may end, because its survivors assume no early downing.</summary>
    private static (string, Func<Task<int[]>>) FaultOfAnybody(Func<Task<Expected>> fault)
    {
        return (fault.Method.Name, InjectAsync);

        async Task<int[]> InjectAsync()
        {
            await fault();
            return [];
        }
    }
}
