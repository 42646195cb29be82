using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Evictions;

/// <summary>When leases may replace Akka's removal margin of 20 s.</summary>
public sealed class LeasedMembersTests
{
    private readonly LeasedMembers _members = new(TimeSpan.FromSeconds(20));

    [Fact]
    public void A_member_has_no_leases_until_it_is_known_to_have_them()
    {
        Assert.False(Observe(0, true, null));
        Assert.True(Observe(1, true, true));
    }

    [Fact]
    public void A_member_keeps_its_leases_when_its_znode_is_gone_but_not_when_it_abstains()
    {
        Observe(0, true, true);

        Assert.True(Observe(1, true, null));
        Assert.False(Observe(2, true, false));
        Assert.False(Observe(3, true, null));
    }

    [Fact]
    public void A_member_without_leases_counts_for_the_margin_after_its_removal_is_seen()
    {
        Observe(0, true, null);

        Assert.False(Observe(100, true));
        Assert.False(Observe(120, true));
        Assert.True(Observe(121, true));
    }

    private bool Observe(int second, params bool?[] haveLeases) => _members.Observe(
        haveLeases.Select(static (has, id) => (new UniqueAddress(Address.AllSystems, id), has)),
        TimeSpan.FromSeconds(second));
}
