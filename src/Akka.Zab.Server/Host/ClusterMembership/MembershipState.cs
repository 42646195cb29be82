namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>The state of a server's node in the Akka cluster.</summary>
internal enum NodeState
{
    /// <summary>The node has not joined yet.</summary>
    NotJoined,

    /// <summary>The node is a member, or is joining.</summary>
    Joined,

    /// <summary>The node was removed. Only a new actor system can join again.</summary>
    Removed,
}

/// <summary>What a server does next about its cluster membership.</summary>
internal enum MembershipAction
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Join an existing cluster; do not start one.</summary>
    Join,

    /// <summary>Join an existing cluster, or start one if there is none.</summary>
    Bootstrap,

    /// <summary>Restart the actor system once the ensemble has a quorum without this server.</summary>
    RollingRestart,

    /// <summary>
    /// Restart the actor system once this server reaches a quorum. An earlier restart would find no cluster to join,
    /// and would only disconnect the read-only clients and the console.
    /// </summary>
    Restart,
}

/// <summary>
/// Decides a server's Akka cluster membership from the state of the ensemble. Only the leader starts a cluster, so two servers never
/// start one at once. Removal from the cluster never costs the ensemble its quorum.
/// </summary>
/// <param name="Node">The state of this server's node.</param>
/// <param name="Serves">True if this server leads or follows a leader.</param>
/// <param name="Leads">True if this server leads.</param>
/// <param name="AllMembersSynced">True if every member of the ensemble follows this leader.</param>
/// <param name="Since">The time since its role last changed, or since the cluster removed it as the leader.</param>
internal readonly record struct MembershipState(
    NodeState Node, bool Serves, bool Leads, bool AllMembersSynced, TimeSpan Since)
{
    /// <summary>
    /// How long a leader waits for absent members, which may still be in a cluster, before it starts a new one. A removed server also
    /// waits this long for an election to end before it restarts. A removed leader waits this long so that the followers restart
    /// first and the leader changes only once.
    /// </summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    /// <summary>
    /// True if a <see cref="MembershipAction.Restart"/> has waited for a quorum. That quorum may need this server, and
    /// a rolling restart would then wait until yet another server has returned.
    /// </summary>
    public bool IsRestartOverdue { get; init; }

    /// <summary>The action to take.</summary>
    public MembershipAction Next => this switch
    {
        { Node: NodeState.Joined } => MembershipAction.None,
        { Node: NodeState.NotJoined, Leads: true } when AllMembersSynced || Since >= GracePeriod => MembershipAction.Bootstrap,
        { Node: NodeState.NotJoined } => MembershipAction.Join,
        { IsRestartOverdue: true } => MembershipAction.Restart,
        { Serves: true, Leads: false } => MembershipAction.RollingRestart,
        _ when Since < GracePeriod => MembershipAction.None,
        { Serves: true } => MembershipAction.RollingRestart,
        _ => MembershipAction.Restart,
    };
}
