using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Evictions;

/// <summary>When one node asks for an eviction. Times are seconds, and <c>stable-after</c> is 20.</summary>
public sealed class EvictionRulesTests
{
    private const int Never = -1;

    private static readonly UniqueAddress Self = Node(0);
    private static readonly ClusterView.Peer Healthy = new(Node(9), HasZnode: true, IsUnreachable: false);
    private static readonly ClusterView.Peer Crashed = new(Node(1), HasZnode: false, IsUnreachable: true);
    private static readonly ClusterView.Peer Accused = Crashed with { HasZnode = true };
    private static readonly ClusterView.Peer Closed = Accused with { IsUnreachable = false, SeemsCrashed = true };

    [Fact]
    public void A_crashed_node_goes_after_stable_after() =>
        Assert.Equal((20, EvictionReason.Gone), FirstEviction(View(Crashed)));

    [Fact]
    public void A_node_without_a_permit_whose_port_is_closed_goes_at_once_if_half_of_the_nodes_remain()
    {
        Assert.Equal((0, EvictionReason.Crashed), FirstEviction(View(Closed)));
        Assert.Equal(Never, FirstEviction(View(Closed, Closed with { Address = Node(2) })).After);
    }

    [Theory, InlineData(false, 0), InlineData(true, 9)]
    public void A_node_that_has_just_connected_waits_for_a_closed_port_only_after_an_outage(bool hadOutage, int after)
    {
        var planner = new EvictionPlanner(new(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(10)));
        planner.Observe(View() with { IsConnected = hadOutage }, TimeSpan.FromSeconds(-2));
        planner.Observe(View() with { IsConnected = false }, TimeSpan.FromSeconds(-1));

        Assert.Equal(
            after,
            Enumerable.Range(0, 60).First(at => planner.Observe(View(Closed), TimeSpan.FromSeconds(at)).Length > 0));
    }

    [Fact]
    public void Only_a_node_that_starts_evicts_its_hosts_earlier_process_without_waiting()
    {
        var neighbour = Closed with { IsNeighbour = true };

        Assert.Equal(0, FirstEviction(View(neighbour) with { Status = MemberStatus.Joining }, connectedFor: 0).After);
        Assert.Equal(20, FirstEviction(View(Closed) with { Status = MemberStatus.Joining }, connectedFor: 0).After);
        Assert.Equal(Never, FirstEviction(View(neighbour, neighbour with { Address = Node(2) })).After);
    }

    [Fact]
    public void The_closed_port_of_a_leaving_node_counts_only_once_it_is_unreachable()
    {
        Assert.Equal(Never, FirstEviction(View(Closed with { IsLeaving = true })).After);
        Assert.Equal(0, FirstEviction(View(Closed with { IsLeaving = true, IsUnreachable = true })).After);
    }

    [Fact]
    public void With_early_downing_it_goes_at_once_if_half_of_the_nodes_remain()
    {
        var early = Crashed with { IsEarly = true };

        Assert.Equal((0, EvictionReason.Expired), FirstEviction(View(early)));
        Assert.Equal(20, FirstEviction(View(early, early with { Address = Node(2) })).After);
        Assert.Equal(10, FirstEviction(View(early), connectedFor: 0).After);
    }

    [Theory, InlineData(10, 20), InlineData(30, 30)]
    public void A_reachable_node_without_a_session_goes_after_at_least_its_timeout(int timeout, int after) =>
        Assert.Equal(
            (after, EvictionReason.NoSession),
            FirstEviction(View(Crashed with { IsUnreachable = false, IsEarly = true }), sessionTimeout: timeout));

    [Fact]
    public void The_end_of_a_link_that_has_more_broken_links_asks_later()
    {
        var second = Accused with { Address = Node(2) };
        Accusation[] ofPeer = [new(Self, Accused.Address), new(Healthy.Address, Accused.Address)];
        Accusation[] ofSelf = [new(Self, Accused.Address), new(second.Address, Self)];

        Assert.Equal(
            (20, EvictionReason.BrokenLink), FirstEviction(View(Accused, Healthy) with { Accusations = ofPeer }));
        Assert.Equal(40, FirstEviction(View(Accused, second) with { Accusations = ofSelf }).After);
    }

    [Fact]
    public void A_node_that_others_cannot_reach_goes_last() =>
        Assert.Equal((60, EvictionReason.Unreachable), FirstEviction(View(Accused, Healthy)));

    [Theory]
    [InlineData(MemberStatus.WeaklyUp, 40)]
    [InlineData(MemberStatus.Joining, 40)]
    [InlineData(MemberStatus.Leaving, Never)]
    [InlineData(MemberStatus.Exiting, Never)]
    [InlineData(MemberStatus.Down, Never)]
    public void A_node_that_is_not_up_asks_later_or_never_and_spares_one_with_a_session(MemberStatus status, int after)
    {
        var cutOff = View(Accused) with { Status = status, Accusations = [new(Self, Accused.Address)] };

        Assert.Equal(after, FirstEviction(View(Crashed) with { Status = status }).After);
        Assert.Equal(Never, FirstEviction(cutOff).After);
    }

    [Fact]
    public void A_node_without_a_server_never_asks() =>
        Assert.Equal(Never, FirstEviction(View(Crashed with { IsEarly = true }) with { IsConnected = false }).After);

    [Fact]
    public void A_node_that_was_paused_waits_again()
    {
        var planner = new EvictionPlanner(new(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(10)));
        int[] times = [0, 1, .. Enumerable.Range(30, 30)];

        Assert.Equal(50, times.First(at => planner.Observe(View(Crashed), TimeSpan.FromSeconds(at)).Length > 0));
    }

    [Fact]
    public void The_time_between_two_ticks_is_no_pause_however_short_stable_after_is()
    {
        var planner = new EvictionPlanner(new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10)));
        var times = Enumerable.Range(0, 100).Select(static tick => tick * TimeSpan.FromMilliseconds(260));

        var evictedAt = times.FirstOrDefault(at => planner.Observe(View(Crashed), at).Length > 0);

        Assert.Equal(TimeSpan.FromMilliseconds(1040), evictedAt);
    }

    private static UniqueAddress Node(int id) => new(new Address("akka.tcp", "orders", "node", id + 1), id);

    private static ClusterView View(params ClusterView.Peer[] peers) =>
        new(Self, MemberStatus.Up, IsConnected: true, peers, []);

    private static (int After, EvictionReason? Reason) FirstEviction(
        ClusterView view, int connectedFor = 200, int sessionTimeout = 10)
    {
        var planner = new EvictionPlanner(new(TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(sessionTimeout)));
        for (var at = -connectedFor; at < 200; at++)
        {
            if (planner.Observe(at < 0 ? View() : view, TimeSpan.FromSeconds(at)) is [var first, ..])
                return (at, first.Reason);
        }
        return (Never, null);
    }
}
