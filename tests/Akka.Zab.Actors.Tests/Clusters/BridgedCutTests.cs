using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Hosting;

namespace Akka.Zab.Actors.Tests.Clusters;

/// <summary>
/// Each word of a view is a member, in the order of the addresses: <c>me</c>, <c>node</c>, <c>server</c>, or an
/// <c>extra</c> that the resolver does not count. Flags follow after dashes.
/// </summary>
public sealed class BridgedCutTests
{
    private const string Cut = "node-silent-accused me-accused node-accused server";

    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(20);

    [Theory]
    // The majority downs the other side, and the minority nobody.
    [InlineData(Cut, 0)]
    [InlineData("me-accused node-silent-accused node-silent-accused server")]
    [InlineData("node-silent-accused node-silent-accused me-accused node-accused node-accused server", 0, 1)]
    // The side with the lowest address wins a tie.
    [InlineData("server node-accused me-accused node-silent-accused node-silent-accused", 3, 4)]
    [InlineData("server node-silent-accused me-accused node-accused node-silent-accused")]
    [InlineData("me-accused node-silent-accused server", 1)]
    [InlineData("node-silent-accused me-accused server")]
    // A crash, a complete partition and a single broken link are left to the resolver.
    [InlineData("node-silent-accused me node server")]
    [InlineData("me node-silent-accused server")]
    [InlineData("node-silent-accused me node server-accused")]
    [InlineData("me-accused node-silent-accused node server")]
    [InlineData("node-accused node-accused me server")]
    // Silent servers go with the nodes, but not alone.
    [InlineData("node-silent-accused me-accused node-accused server-silent-accused server-accused", 0, 3)]
    [InlineData("me node-accused node server-silent-accused")]
    // Only the resolver's role counts.
    [InlineData("node-silent-accused me-accused extra-accused extra-accused server server")]
    [InlineData("extra-silent-accused extra-silent-accused me-accused node-accused server", 0, 1)]
    // Joining and leaving nodes count only for the other side.
    [InlineData("node-silent-accused me-accused node-accused-joining server")]
    [InlineData("node-silent-accused me-accused node-accused-leaving server")]
    [InlineData("node-silent-accused node-silent-accused-joining me-accused node-accused server")]
    // A node that is downed itself is not among the active members.
    [InlineData("node-silent-accused node-accused node-accused server")]
    public void A_lasting_fault_is_decided(string view, params int[] downed) =>
        Assert.Equal(downed, Decide(BridgedCut.None.Observe(Parse(view), TimeSpan.Zero), atSecond: 15));

    [Theory]
    [InlineData(Cut, 115)]
    // The resolver's timer restarts at these changes too.
    [InlineData("node-silent-accused me-accused node-silent-accused server", 125)]
    [InlineData("node-silent-accused me-accused node server", 125)]
    [InlineData("node-silent-accused me-accused node-accused server-silent-accused", 125)]
    // It does not at these.
    [InlineData("node-silent-accused me node-accused server", 115)]
    [InlineData($"{Cut} node-joining", 115)]
    public void The_wait_restarts_when_a_link_changes(string before, int due)
    {
        var cut = BridgedCut.None
            .Observe(Parse(before), TimeSpan.FromSeconds(100)).Observe(Parse(Cut), TimeSpan.FromSeconds(110));

        Assert.Empty(Decide(cut, due - 1));
        Assert.Equal([0], Decide(cut, due));
    }

    private static IEnumerable<int> Decide(BridgedCut cut, int atSecond) =>
        cut.Decide(TimeSpan.FromSeconds(atSecond), StableAfter).Select(static address => address.Port!.Value - 1);

    private static BridgedCut.Node[] Parse(string view) =>
    [
        .. view.Split(' ').Select(static word => word.Split('-')).Select(static (flags, index) => new BridgedCut.Node(
            new Address("akka.tcp", "orders", "host", index + 1),
            flags.Contains("joining") ? MemberStatus.Joining
            : flags.Contains("leaving") ? MemberStatus.Leaving
            : MemberStatus.Up,
            IsSelf: flags[0] == "me", IsServer: flags[0] == "server", IsVoter: flags[0] is "me" or "node",
            IsSilent: flags.Contains("silent"), IsAccused: flags.Contains("accused"))),
    ];
}
