using Akka.Zab.Pages.Tests.Ensemble;
using Akka.Zab.Pages.Znodes;

namespace Akka.Zab.Pages.Tests.Znodes;

public sealed class StalenessTests
{
    [Fact]
    public void The_tree_is_current_only_with_a_quorum_and_a_leader()
    {
        Assert.Null(Staleness.Of(States.Of(3, leader: 2, down: 3)));
        Assert.Contains("no quorum", Staleness.Of(States.Of(3, leader: 0, 2, 3)));
        Assert.Contains("no leader", Staleness.Of(States.Of(3, leader: 0)));
        Assert.NotNull(Staleness.Of(States.Unknown));
    }
}
