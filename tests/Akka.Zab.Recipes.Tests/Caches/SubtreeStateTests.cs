using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

public class SubtreeStateTests
{
    [Fact]
    public void A_reader_gets_the_net_changes_however_many_states_it_has_missed()
    {
        var random = new Random(1);
        var paths = Enumerable.Range(0, 10).Select(n => $"/{n}").ToArray();
        List<SubtreeState> states = [SubtreeState.Empty];
        for (var zxid = 1; zxid < 80; zxid++)
        {
            var znode = random.Next(3) == 0 ? null : Znode(zxid);
            var state = states[^1].With(random.GetItems(paths, 2).Select(path => (path, znode)));
            states.Add(state);
            Assert.All(states, earlier => Assert.Equal(
                paths.Where(path => earlier.Find(path) != state.Find(path)),
                state.ChangesSince(earlier).Select(change => change.Path).Order(StringComparer.Ordinal)));
        }
    }

    [Fact]
    public void A_change_allocates_about_as_much_at_ten_times_the_size()
    {
        static long Allocated(int size)
        {
            var state = SubtreeState.Empty.With(Enumerable.Range(0, size).Select(n => ($"/{n}", Znode(1))));
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.Single(state.With([("/1", Znode(2))]).ChangesSince(state));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
        var small = Allocated(500);
        Assert.InRange(Allocated(5_000), 1, 2 * small);
    }

    private static CachedZnode? Znode(long zxid) => new(null, 1, zxid, 0);
}
