using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>A server's decisions about its Akka cluster membership.</summary>
public class MembershipStateTests
{
    const int Long = 10;

    [Theory]
    [InlineData(NodeState.NotJoined, false, false, false, Long, MembershipAction.Join)]
    [InlineData(NodeState.NotJoined, true, false, false, Long, MembershipAction.Join)]
    [InlineData(NodeState.NotJoined, true, true, true, 0, MembershipAction.Bootstrap)]
    [InlineData(NodeState.NotJoined, true, true, false, Long - 1, MembershipAction.Join)]
    [InlineData(NodeState.NotJoined, true, true, false, Long, MembershipAction.Bootstrap)]
    [InlineData(NodeState.Joined, false, false, false, Long, MembershipAction.None)]
    [InlineData(NodeState.Joined, true, true, true, Long, MembershipAction.None)]
    [InlineData(NodeState.Removed, false, false, false, Long - 1, MembershipAction.None)]
    [InlineData(NodeState.Removed, false, false, false, Long, MembershipAction.Restart)]
    [InlineData(NodeState.Removed, true, false, false, 0, MembershipAction.RollingRestart)]
    [InlineData(NodeState.Removed, true, true, true, Long - 1, MembershipAction.None)]
    [InlineData(NodeState.Removed, true, true, true, Long, MembershipAction.RollingRestart)]
    public void The_ensemble_decides(object node, bool serves, bool leads, bool allSynced, int seconds, object action) =>
        Assert.Equal((MembershipAction)action, new MembershipState((NodeState)node, false, serves, leads, allSynced, TimeSpan.FromSeconds(seconds)).Next);

    [Fact]
    public void A_server_leaves_a_cluster_that_the_other_servers_are_not_in() =>
        Assert.Equal(MembershipAction.Leave, new MembershipState(NodeState.Joined, IsMissing: true, true, false, false, TimeSpan.Zero).Next);
}
