using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Locks;
using Akka.Zab.Pages.Tests.Ensemble;

namespace Akka.Zab.Pages.Tests.Locks;

/// <summary>The deadlock search with crowds, and with sessions that have many requests.</summary>
public sealed class DeadlockCostTests
{
    private int _zxid;

    [Theory]
    [InlineData("a fleet behind a deadlock", 1)]
    [InlineData("a fleet in two queues", 0)]
    [InlineData("readers behind a deadlock", 1)]
    [InlineData("an upgrade behind writers", 0)]
    [InlineData("two busy sessions", WaitForGraph.MaxCycles)]
    public void Ten_times_the_requests_allocate_about_ten_times_as_much(string scene, int cycles)
    {
        var (small, large) = (Measure(scene, 20), Measure(scene, 200));

        Assert.InRange(large.Bytes, 0, 20 * small.Bytes);
        Assert.Equal(cycles, large.Cycles);
    }

    [Fact]
    public void Sessions_with_several_requests_are_stuck_as_in_a_plain_reduction()
    {
        string[] kinds = [LockRules.Exclusive, LockRules.Shared, LockRules.Upgradeable, LockRules.Upgrading];
        var withStuck = 0;
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            List<Contender> nodes(int count) =>
                [.. Enumerable.Range(0, count).Select(_ => Node(random.Next(1, 8), kinds[random.Next(4)]))];
            var queues = Enumerable.Range(0, random.Next(1, 4)).Select(i => random.Next(3) == 0
                ? WaitQueue.OfSemaphore($"/{i}", nodes(1), nodes(random.Next(7)), random.Next(1, 4))
                : Lock($"/{i}", nodes(random.Next(1, 8)))).ToList();

            var (deadlocks, stuck) = WaitForGraph.Analyze(queues);

            Assert.True(stuck.SetEquals(Reduce(queues)), $"seed {seed}: the stuck sessions differ");
            Assert.All(
                deadlocks.SelectMany(static deadlock => deadlock.Edges),
                static edge => Assert.Contains(edge.Blocker, edge.For.BlockersOf(edge.Waiting)));
            withStuck += Math.Min(1, stuck.Count);
        }
        Assert.InRange(withStuck, 100, 900);
    }

    private static IEnumerable<long> Reduce(List<WaitQueue> queues)
    {
        var stuck = queues.SelectMany(static queue => queue.Waiting.Select(one => (Queue: queue, Node: one))).ToList();
        bool isKept(Contender node, WaitQueue queue) => stuck.Exists(request => request.Node.Session == node.Session
            && (request.Node == node || request.Queue.Path != queue.Path
                || (node.WaitNode.Kind, request.Node.WaitNode.Kind) is (LockRules.Upgradeable, LockRules.Upgrading)));
        bool isGranted((WaitQueue Queue, Contender Node) request) => request.Queue.BlockersOf(request.Node)
            .Count(one => one.Session != request.Node.Session && isKept(one, request.Queue))
            < (request.Queue.Permits ?? 1);
        while (stuck.FindIndex(isGranted) is >= 0 and var granted) stuck.RemoveAt(granted);
        return stuck.Select(static request => request.Node.Session);
    }

    private (long Bytes, int Cycles) Measure(string scene, int count)
    {
        Contender[] crowd(string kind = LockRules.Exclusive) =>
            [.. Enumerable.Range(10, count).Select(session => Node(session, kind))];
        Contender[] turns(int first) => [.. Enumerable.Range(first, count).Select(turn => Node(1 + (turn % 2)))];
        Contender[][] queues = scene switch
        {
            "a fleet behind a deadlock" => [[Node(1), Node(2), .. crowd()], [Node(2), Node(1), .. crowd()]],
            "a fleet in two queues" => [crowd(), crowd()],
            "readers behind a deadlock" =>
                [[Node(1), Node(2), .. crowd(LockRules.Shared)], [Node(2), Node(1), .. crowd(LockRules.Shared)]],
            "an upgrade behind writers" =>
                [[Node(1, LockRules.Upgradeable), .. crowd(), Node(1, LockRules.Upgrading)]],
            _ => [turns(0), turns(1)],
        };
        var before = GC.GetAllocatedBytesForCurrentThread();
        var (deadlocks, _) = WaitForGraph.Analyze(queues.Select(static (nodes, i) => Lock($"/{i}", nodes)));
        return (GC.GetAllocatedBytesForCurrentThread() - before, deadlocks.Count);
    }

    private static WaitQueue Lock(string path, IEnumerable<Contender> nodes) =>
        WaitQueue.Of(path, RecipeKind.Lock, nodes);

    private Contender Node(long session, string kind = LockRules.Exclusive) =>
        new(new WaitNode($"node-{++_zxid}", kind, _zxid), session, null, States.Noon, _zxid);
}
