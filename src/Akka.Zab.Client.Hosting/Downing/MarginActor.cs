using Akka.Actor;
using Akka.Cluster;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;

namespace Akka.Zab.Hosting;

/// <summary>
/// Delays this node's leases for <c>stable-after</c> when a node that may have none is downed. The short removal margin
/// of <c>WithZabDowning</c> relies on leases to stop that node's actors.
/// </summary>
internal sealed class MarginActor : ReceiveActor
{
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);

    public MarginActor()
    {
        Receive<ClusterEvent.IMemberEvent>(
            change => change.IsDowning() && !HasLeases(change.Member),
            _ => LeaseAccess.Of(Context.System).DelayLeases(_cluster.StableAfter()));
        Receive<ClusterEvent.IMemberEvent>(static _ => { });
    }

    protected override void PreStart()
    {
        if (_cluster.DowningProvider is ZabDowningProvider { HasShortMargin: true })
            _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
    }

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private bool HasLeases(Member member) => member.IsServer() || member.HasRole(ClusterNames.EarlyDowningRole)
        || Participation.Of(_cluster).TakesPart(member.UniqueAddress);
}
