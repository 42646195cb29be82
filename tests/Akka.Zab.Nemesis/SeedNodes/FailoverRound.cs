using Akka.Zab.FailoverApp;

namespace Akka.Zab.Nemesis.SeedNodes;

/// <summary>
/// Runs a fenced singleton, Akka's singleton and shards, with <c>WithZabDowning</c>, through faults. After each, the
/// application must answer again, and <see cref="Overlaps"/> must find nothing.
/// </summary>
internal sealed class FailoverRound(FailoverSite site, Random random)
{
    public const string Mode = "Failover";

    private static readonly NodeFault[] _shortRound =
        [NodeFault.Kill, NodeFault.Freeze, NodeFault.Isolation, NodeFault.BridgedCut];

    /// <summary>Runs one round. A long one adds a clean stop, and the <see cref="SampleFaults"/>.</summary>
    public static async Task RunAsync(SiteSetup setup)
    {
        Console.WriteLine(setup);
        // A bridged cut must be decided in the last quarter of stable-after, which a busy machine needs in full.
        var settings = $"{SiteSetup.Timers}\nakka.cluster.split-brain-resolver.stable-after = 20s";
        await using var site = new FailoverSite(setup.Network, setup.Folder, setup.Servers, setup.Nodes, settings);
        await new FailoverRound(site, new Random(setup.Seed)).RunAsync(setup.IsShort);
        LogFlood.AssertNone(site.ServerLogs);
    }

    private async Task RunAsync(bool isShort)
    {
        (string Name, Func<Task<int[]>> InjectAsync)[] faults =
        [
            .. (isShort ? _shortRound : Enum.GetValues<NodeFault>()).Select(FaultOfLeader),
            .. (isShort ? [] : new SampleFaults(site, random, SiteSetup.StableAfter).All).Select(FaultOfAnybody),
        ];
        random.Shuffle(faults);
        await site.StartAsync();
        foreach (var (name, injectAsync) in faults)
        {
            Console.WriteLine($"  {DateTime.UtcNow:HH:mm:ss} {name}");
            var survivors = await injectAsync();
            Assert.Empty(Overlaps.Find(await site.RecoverAsync(survivors)).Select(overlap => $"{overlap}\n"));
        }
    }

    /// <summary>A fault of the fenced singleton's node. The other nodes must take over while it lasts.</summary>
    private (string, Func<Task<int[]>>) FaultOfLeader(NodeFault fault)
    {
        return ($"{fault}", InjectAsync);

        async Task<int[]> InjectAsync()
        {
            var host = site.HostOf(ActorKeys.Fenced);
            var outage = await site.FailAsync(host, fault);
            var seconds = outage.DurationOf(outage.Keys, site.Events)!.Value.TotalSeconds;
            Console.WriteLine($"    {string.Join(", ", outage.Keys)} moved in {seconds:0.0} s");
            return [.. site.Nodes.Except([host])];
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
