using Akka.Actor;
using Akka.Zab.Server.Host.ClusterMembership;

namespace Akka.Zab.Server.Tests.ClusterMembership;

/// <summary>When a server concludes that the application's cluster has continued without it.</summary>
public sealed class ApplicationViewTests
{
    [Theory]
    [InlineData("up, member a, excluded a", true, true)]
    [InlineData("up, member a, member b, unreachable a, excluded a", true, true)]
    [InlineData("up, member a, running a, wait", false, false)]
    [InlineData("joining, member a, excluded a, wait", false, false)]
    [InlineData("joining, member a, wait, excluded a", true, true)]
    [InlineData("running a, excluded a, up, wait", false, false)]
    [InlineData("up, member a, removed a, running a", true, false)]
    [InlineData("up, member a, removed a, running a, wait", true, true)]
    [InlineData("up, excluded a, wait", true, true)]
    [InlineData("up, running a, member a, wait", false, false)]
    [InlineData("up, member b, excluded a, wait", false, false)]
    [InlineData("up, member b, unreachable b, excluded a, wait", true, true)]
    public void The_application_nodes_decide(string events, bool isInDoubt, bool mustLeave)
    {
        var (view, now) = (new ApplicationView(), TimeSpan.Zero);
        foreach (var words in events.Split(", ").Select(step => step.Split(' ')))
        {
            var node = new Address("akka.tcp", "orders", words[^1], 1);
            Action step = words[0] switch
            {
                "up" or "joining" => () => view.OnJoined(words[0] == "up", now),
                "member" => () => view.OnMember(node),
                "removed" => () => view.OnRemoved(node),
                "unreachable" => () => view.OnReachability(node, isReachable: false),
                "running" => () => view.OnRunning(node, now),
                "excluded" => () => view.OnExcluded(node, now),
                _ => () => now += MembershipState.GracePeriod,
            };
            step();
        }

        Assert.Equal((isInDoubt, mustLeave), (view.IsInDoubt, view.MustLeave(now)));
    }
}
