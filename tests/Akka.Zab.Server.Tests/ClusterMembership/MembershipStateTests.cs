using Akka.Zab.Protocol;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>A server's decisions about its Akka cluster membership.</summary>
public class MembershipStateTests
{
    private const int Long = 10;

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
        Assert.Equal(
            (MembershipAction)action,
            new MembershipState((NodeState)node, serves, leads, allSynced, TimeSpan.FromSeconds(seconds)).Next);

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_restart_that_has_waited_for_a_quorum_does_not_wait_for_a_spare_server(bool leads) => Assert.Equal(
        MembershipAction.Restart,
        new MembershipState(NodeState.Removed, true, leads, false, TimeSpan.Zero) { IsRestartOverdue = true }.Next);

    /// <summary>Server 1 asks, and server 3 leads. Each digit is a server.</summary>
    [Theory]
    [InlineData("23", "3", null, Finding.None)]
    [InlineData("23", "2", null, Finding.Outside)]
    [InlineData("2", "2", "", Finding.ApplicationFailed)]
    [InlineData("23", "23", "2", Finding.Outside)]
    [InlineData("", "", "", Finding.Outside)]
    public void Only_a_quorum_finds_the_application_failed(string answer, string seeIt, string? hearNode, object found)
    {
        var ensemble = new Protocol.Ensemble([.. "123".Select(id => new Member(id - '0', MemberRole.Participant))]);
        Assert.Equal(found, SecondOpinion.Conclude(ensemble, 1, 3, Of(seeIt), hearNode is null ? [] : [Of(hearNode)]));

        SecondOpinion Of(string seeing) => new(Set(answer), Set(seeing), Set(answer));
        static ServerSet Set(string digits) => new([.. digits.Select(digit => digit - '0')]);
    }

    [Fact]
    public void Only_signs_that_keep_coming_are_evidence()
    {
        var evidence = new Evidence();
        int[] seconds = [0, 1, 20, 23, 26, 27, 40];
        Assert.Equal([26, 27], Array.FindAll(seconds, second => evidence.Add(TimeSpan.FromSeconds(second))));
    }

    [Fact]
    public void A_server_waits_longer_after_each_brief_membership()
    {
        var backoff = new RejoinBackoff();
        var delays = Array.ConvertAll([9, 9, 9, 9, 9, 9, 40], seconds =>
        {
            backoff.OnRemoved(TimeSpan.FromSeconds(seconds), stableAfter: TimeSpan.FromSeconds(20));
            return (int)backoff.Delay.TotalSeconds;
        });
        Assert.Equal([0, 20, 60, 140, 300, 300, 0], delays);
    }
}
