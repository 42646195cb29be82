using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Hosting;

namespace Akka.Zab.Extensions.Tests.Clusters;

/// <summary>
/// Each word of a view is a member: <c>me</c>, <c>node</c>, <c>server</c>, a <c>plain</c> node without the call, or an
/// <c>extra</c> that the resolver does not count. Flags follow after dashes; <c>expired</c> means without a znode.
/// </summary>
public sealed class EarlyDowningTests
{
    private const string Dead = "node-unreachable-expired";

    [Theory]
    [InlineData($"{Dead} me node server", 0)]
    [InlineData($"{Dead} {Dead} me node node", 0, 1)]
    [InlineData($"{Dead}-joining me node", 0)]
    [InlineData("node-unreachable me node")]
    [InlineData("node-expired me node")]
    public void A_node_goes_when_it_is_unreachable_and_has_no_session(string view, params int[] downed) =>
        Assert.Equal(downed, Decide(view));

    [Theory]
    [InlineData($"me {Dead} {Dead} server server server")]
    [InlineData($"me {Dead}")]
    [InlineData($"me node {Dead} {Dead}")]
    [InlineData($"{Dead} me node-expired")]
    [InlineData($"{Dead} me plain")]
    [InlineData($"{Dead} me node-joining")]
    [InlineData($"{Dead} me node-leaving")]
    [InlineData($"{Dead} me extra extra")]
    [InlineData("extra-unreachable-expired extra-unreachable-expired me", 0, 1)]
    public void Most_counted_nodes_must_remain_with_a_session(string view, params int[] downed) =>
        Assert.Equal(downed, Decide(view));

    [Theory]
    [InlineData($"{Dead} node-unreachable me node node")]
    [InlineData($"{Dead} server-unreachable me node server", 0, 1)]
    [InlineData("server-unreachable me node")]
    public void All_unreachable_members_go_or_none(string view, params int[] downed) =>
        Assert.Equal(downed, Decide(view));

    [Theory]
    [InlineData("plain-unreachable me node")]
    [InlineData($"plain-unreachable {Dead} me node node")]
    public void A_node_without_the_call_is_spared(string view) => Assert.Empty(Decide(view));

    [Theory]
    [InlineData("me-unreachable-expired node node")]
    [InlineData($"me-expired {Dead} node node node")]
    [InlineData($"{Dead} node node")]
    public void A_node_that_has_lost_its_session_or_membership_downs_nobody(string view) => Assert.Empty(Decide(view));

    private static IEnumerable<int> Decide(string view) =>
        EarlyDowning.Decide([.. view.Split(' ').Select(Parse)]).Select(static address => address.Port!.Value - 1);

    private static EarlyDowning.Node Parse(string word, int index)
    {
        var flags = word.Split('-');
        var hasRole = flags[0] is "me" or "node" or "extra";
        return new(
            new Address("akka.tcp", "orders", "host", index + 1),
            flags.Contains("joining") ? MemberStatus.Joining
            : flags.Contains("leaving") ? MemberStatus.Leaving
            : MemberStatus.Up,
            IsSelf: flags[0] == "me", IsServer: flags[0] == "server", IsVoter: flags[0] is "me" or "node" or "plain",
            IsUnreachable: flags.Contains("unreachable"), hasRole, HasZnode: hasRole && !flags.Contains("expired"));
    }
}
