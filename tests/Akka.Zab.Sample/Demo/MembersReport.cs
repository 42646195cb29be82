using Akka.Actor;
using Akka.Cluster;

namespace Akka.Zab.Sample.Demo;

/// <summary>Prints the size of this node's cluster whenever a member comes up or is removed.</summary>
internal sealed class MembersReport : ReceiveActor
{
    readonly HashSet<Member> _members = [];

    public MembersReport() => Receive<ClusterEvent.IMemberEvent>(change =>
    {
        if (change is ClusterEvent.MemberUp) _members.Add(change.Member);
        else if (change is ClusterEvent.MemberRemoved) _members.Remove(change.Member);
        else return;
        var servers = _members.Count(member => member.HasRole("znode"));
        Console.WriteLine($"members: servers {servers}, nodes {_members.Count - servers}");
    });

    protected override void PreStart() => Cluster.Cluster.Get(Context.System)
        .Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
}
