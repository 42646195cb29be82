using Akka.Actor;
using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>
/// Decides a cut between application nodes across which the servers carry the gossip. Akka's resolver would down the
/// accused with their accusers, which is every node. So the majority downs the other side a little earlier.
/// </summary>
/// <param name="Members">The active members as one node sees them, in the order of their addresses.</param>
/// <param name="Since">When that node last saw a member become silent or accused, or recover.</param>
internal sealed record BridgedCut(IReadOnlyList<BridgedCut.Node> Members, TimeSpan Since)
{
    public static BridgedCut None { get; } = new([], TimeSpan.Zero);

    // The resolver's timer ignores joins and accusations of its own node. This one must not fall behind it.
    private IEnumerable<(Address, bool, bool)> Faults => Members
        .Where(static node => !node.IsSelf && (node.IsSilent || node.IsAccused))
        .Select(static node => (node.Address, node.IsSilent, node.IsAccused));

    /// <summary>
    /// Returns the state after a new observation. Links that return one by one after an outage look like a cut, so
    /// every change restarts the wait.
    /// </summary>
    public BridgedCut Observe(IReadOnlyList<Node> members, TimeSpan now)
    {
        var next = this with { Members = members };
        return next.Faults.SequenceEqual(Faults) ? next : next with { Since = now };
    }

    /// <summary>Returns the members that the observing node must down now.</summary>
    public Address[] Decide(TimeSpan now, TimeSpan stableAfter)
    {
        var isDue = now - Since >= stableAfter * 0.75 && Members.Any(static node => node.IsSilent && !node.IsServer);
        // Silent servers go too, because an unreachable member would keep the downed ones from being removed.
        return isDue && IsBridged() && HasMajority()
            ? [.. Members.Where(static node => node.IsSilent).Select(static node => node.Address)]
            : [];
    }

    // An accusation of this side has come across the cut. Without one, the resolver decides correctly.
    private bool IsBridged()
    {
        var side = Members.Where(static node => !node.IsSilent && !node.IsServer).ToList();
        // Both ends of a single broken link are accused, so this node is evidence only if it is alone.
        return side.Exists(static node => node.IsSelf)
            && side.Exists(node => node.IsAccused && (!node.IsSelf || side.Count == 1));
    }

    // Keep-majority's count: joining and leaving nodes count only on the other side, and the lowest address wins a tie.
    private bool HasMajority()
    {
        var voters = Members.Where(static node => node.IsVoter).ToList();
        var (ours, theirs) = (voters.Count(IsOurs), voters.Count(static node => node.IsSilent));
        var lowest = voters.Find(static node => node.Status is MemberStatus.Up or MemberStatus.Leaving);
        return ours > theirs || (ours == theirs && lowest is not null && IsOurs(lowest));

        static bool IsOurs(Node node) => !node.IsSilent && node.Status == MemberStatus.Up;
    }

    /// <summary>A member of the cluster.</summary>
    /// <param name="Address">The member's address.</param>
    /// <param name="Status">The member's status.</param>
    /// <param name="IsSelf">True for the observing node.</param>
    /// <param name="IsServer">True for a server.</param>
    /// <param name="IsVoter">True if the member has the role that the resolver counts.</param>
    /// <param name="IsSilent">True if the observing node misses the member's heartbeats.</param>
    /// <param name="IsAccused">True if the gossip lists the member as unreachable.</param>
    public sealed record Node(
        Address Address, MemberStatus Status, bool IsSelf, bool IsServer, bool IsVoter, bool IsSilent, bool IsAccused);
}
