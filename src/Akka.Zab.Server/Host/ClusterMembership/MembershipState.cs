namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>Where a server stands with the Akka cluster.</summary>
internal enum NodeState
{
    /// <summary>Its actor system is no member yet.</summary>
    NotJoined,

    /// <summary>It is a member, or about to be one.</summary>
    Joined,

    /// <summary>It was removed. Only a new actor system can join again.</summary>
    Removed,
}

/// <summary>What a server does about its place in the cluster.</summary>
internal enum MembershipAction
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>Ask the others for their cluster; found none.</summary>
    Join,

    /// <summary>Ask the others, too, and found a cluster if nobody has one.</summary>
    Bootstrap,

    /// <summary>
    /// Leave a cluster that is not the one of the other servers, or in which this one has been removed without a word
    /// reaching it.
    /// </summary>
    Leave,

    /// <summary>Begin anew with another actor system as soon as the ensemble can do without this server meanwhile.</summary>
    RollingRestart,

    /// <summary>Begin anew at once: nobody is served here.</summary>
    Restart,
}

/// <summary>
/// A server's place in the Akka cluster, which follows from the ensemble: whoever leads a quorum founds the cluster, so
/// there are never two founders, and the removal of a server never costs the ensemble its quorum.
/// </summary>
/// <param name="Node">Where it stands.</param>
/// <param name="IsMissing">Whether the cluster of the other servers is without it, and has been for a while.</param>
/// <param name="Serves">Whether it has a leader or leads.</param>
/// <param name="Leads">Whether it leads.</param>
/// <param name="AllMembersSynced">Whether every member of the ensemble follows this leader.</param>
/// <param name="Since">For how long it has served or not, led or not, as now.</param>
internal readonly record struct MembershipState(
    NodeState Node, bool IsMissing, bool Serves, bool Leads, bool AllMembersSynced, TimeSpan Since)
{
    /// <summary>
    /// Who is absent may still be in a cluster, and gets this time to answer before another one is founded. It is also the
    /// longest that an election is taken for one, and not for the loss of the quorum; and a leader lets the others begin
    /// anew first, so that the lead changes once.
    /// </summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    /// <summary>What to do.</summary>
    public MembershipAction Next => this switch
    {
        { Node: NodeState.Joined } => IsMissing ? MembershipAction.Leave : MembershipAction.None,
        { Node: NodeState.NotJoined, Leads: true } when AllMembersSynced || Since >= GracePeriod => MembershipAction.Bootstrap,
        { Node: NodeState.NotJoined } => MembershipAction.Join,
        { Serves: true, Leads: false } => MembershipAction.RollingRestart,
        _ when Since < GracePeriod => MembershipAction.None,
        { Serves: true } => MembershipAction.RollingRestart,
        _ => MembershipAction.Restart,
    };
}
