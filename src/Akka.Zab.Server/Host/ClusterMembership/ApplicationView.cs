using Akka.Actor;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>
/// Decides whether the application has continued in an Akka cluster without this server. Akka tells a node nothing
/// if it is removed while it is unreachable, and never merges two clusters.
/// </summary>
internal sealed class ApplicationView
{
    /// <summary>How long gossip may take to show that a node and this server are in one cluster after all.</summary>
    public static readonly TimeSpan GossipDelay = TimeSpan.FromSeconds(4);

    readonly HashSet<Address> _members = [];
    readonly HashSet<Address> _unreachable = [];
    TimeSpan? _outsiderAt;
    TimeSpan? _joinedAt;
    bool _isUp;
    bool _wasExcluded;

    /// <summary>The application nodes of this server's cluster.</summary>
    public IReadOnlySet<Address> Members => _members;

    /// <summary>The members that are reachable.</summary>
    public IEnumerable<Address> Reachable => _members.Except(_unreachable);

    /// <summary>True while the application may run elsewhere, so that a new node must not join this server.</summary>
    public bool IsInDoubt => _wasExcluded || _outsiderAt is not null;

    public void OnJoined(bool isUp, TimeSpan now) => (_joinedAt, _isUp) = (_joinedAt ?? now, isUp);

    public void OnMember(Address node)
    {
        if (_members.Add(node)) _outsiderAt = null;
    }

    public void OnRemoved(Address node)
    {
        _members.Remove(node);
        _unreachable.Remove(node);
    }

    public void OnReachability(Address node, bool isReachable)
    {
        if (isReachable) _unreachable.Remove(node);
        else _unreachable.Add(node);
    }

    /// <summary>Records that an application node is a member of some cluster.</summary>
    public void OnRunning(Address node, TimeSpan now)
    {
        // With application nodes in both clusters, a server that changed sides would change again forever.
        if (_joinedAt is not null && !_members.Contains(node) && !Reachable.Any()) _outsiderAt ??= now;
    }

    /// <summary>Records that an application node's cluster lacks this server.</summary>
    public void OnExcluded(Address node, TimeSpan now)
    {
        // A server becomes Up only after every member has seen it.
        _wasExcluded |= _members.Contains(node) && (_isUp || now - _joinedAt >= MembershipState.GracePeriod);
        OnRunning(node, now);
    }

    /// <summary>True if this server must leave its cluster to join the application's.</summary>
    public bool MustLeave(TimeSpan now) => _wasExcluded || now - _outsiderAt >= GossipDelay;
}
