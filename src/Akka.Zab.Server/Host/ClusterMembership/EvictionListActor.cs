using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Hosting;
using Akka.Zab.Replica;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>Copies the latest eviction records from the tree, for <c>zab members --akka</c> and the console.</summary>
internal sealed class EvictionListActor : ReceiveActor, IWithTimers
{
    // A record precedes its downing, but this server's tree may lag behind, or the server may not be a member then.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly IActorRef _replica;
    private string[] _folders =
        [Context.System.Settings.Config.GetString($"{DefaultLease.Section}.path", DefaultLease.Path)];

    public EvictionListActor(IActorRef replica)
    {
        _replica = replica;
        Receive<Refresh>(_ => RequestTree());
        Receive<ClusterEvent.IMemberEvent>(_ => RequestTree());
        Receive<TreeSnapshot>(
            snapshot => AkkaClusterReader.Of(Context.System).Evictions = EvictedNode.Read(snapshot.Tree, _folders));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        Timers.StartPeriodicTimer(nameof(Refresh), new Refresh(), Interval);
    }

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private void RequestTree()
    {
        if (Participation.Of(_cluster).Folders.ToArray() is [_, ..] announced) _folders = announced;
        _replica.Tell(new GetTree());
    }

    private sealed record Refresh : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
