using Akka.Cluster;

namespace Akka.Zab.Hosting;

/// <summary>Decides whether leases can replace Akka's removal margin. It does no I/O.</summary>
/// <param name="margin">How long a member without leases still counts after its removal.</param>
internal sealed class LeasedMembers(TimeSpan margin)
{
    private readonly Dictionary<UniqueAddress, (bool HasLeases, TimeSpan? RemovedAt)> _members = [];

    /// <summary>
    /// Returns true if every member has leases. One without them could run on after its removal, or start an actor
    /// before the removed holder has stopped it.
    /// </summary>
    /// <param name="members">Those that can host actors, each with null if nothing new is known about it.</param>
    /// <param name="now">The monotonic time.</param>
    public bool Observe(IEnumerable<(UniqueAddress Node, bool? HasLeases)> members, TimeSpan now)
    {
        foreach (var (node, known) in _members.ToArray()) _members[node] = (known.HasLeases, known.RemovedAt ?? now);
        foreach (var (node, hasLeases) in members)
            _members[node] = (hasLeases ?? _members.GetValueOrDefault(node).HasLeases, null);
        foreach (var (node, _) in _members.Where(one => now - one.Value.RemovedAt > margin)) _members.Remove(node);
        return _members.Values.All(static member => member.HasLeases);
    }
}
