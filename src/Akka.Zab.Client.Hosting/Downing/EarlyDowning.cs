using Akka.Actor;
using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>
/// Takes keep-majority's decision early, once the sessions of all unreachable nodes have ended. Every other case is
/// left to Akka's resolver.
/// </summary>
internal static class EarlyDowning
{
    /// <summary>The role of the nodes that keep a znode. The absence of any other node's proves nothing.</summary>
    public const string Role = "zab-downing";

    /// <summary>Returns the members that the observing node must down now.</summary>
    /// <param name="members">The active members, as that node sees them.</param>
    public static Address[] Decide(IReadOnlyList<Node> members)
    {
        // No node downs itself, or decides without a session: it cannot tell its own isolation from everybody's.
        if (!members.Any(static node => node.IsSelf && node.HasZnode && !node.IsUnreachable)) return [];
        // All or none: a downing restarts stable-after, and Akka downs all nodes if its own decision comes too late.
        var unreachable = members.Where(static node => node.IsUnreachable).ToList();
        if (!unreachable.Exists(HasEnded) || !unreachable.TrueForAll(static node => HasEnded(node) || node.IsServer))
            return [];
        // Only a session shows that a node is not about to be accused too. Joining and leaving nodes count against.
        var voters = members.Where(static node => node.IsVoter).ToList();
        var remaining = voters.Count(
            static node => node is { Status: MemberStatus.Up, IsUnreachable: false, HasZnode: true });
        return 2 * remaining > voters.Count ? [.. unreachable.Select(static node => node.Address)] : [];

        static bool HasEnded(Node node) => node.HasRole && !node.HasZnode;
    }

    /// <summary>A member of the cluster.</summary>
    /// <param name="Address">The member's address.</param>
    /// <param name="Status">The member's status.</param>
    /// <param name="IsSelf">True for the observing node.</param>
    /// <param name="IsServer">True for a server.</param>
    /// <param name="IsVoter">True if the member has the role that the resolver counts.</param>
    /// <param name="IsUnreachable">True if the gossip lists the member as unreachable.</param>
    /// <param name="HasRole">True if the member has <see cref="Role"/>.</param>
    /// <param name="HasZnode">True if the member's znode existed after a sync.</param>
    public sealed record Node(
        Address Address, MemberStatus Status, bool IsSelf, bool IsServer, bool IsVoter, bool IsUnreachable,
        bool HasRole, bool HasZnode);
}
