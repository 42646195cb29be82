using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>
/// Downs unreachable servers before lease-majority decides, if every application node is reachable. No other side
/// runs application actors then. The resolver would ask those servers for its lease, fail, and down the application.
/// </summary>
internal sealed class ServerDowningActor : ReceiveActor, IWithTimers
{
    private const string Resolver = "akka.cluster.split-brain-resolver";

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);

    public ServerDowningActor()
    {
        var delay = Context.System.Settings.Config.GetTimeSpan($"{Resolver}.stable-after") / 2;
        Receive<ClusterEvent.IReachabilityEvent>(_ => Timers.StartSingleTimer(nameof(Stable), new Stable(), delay));
        Receive<Stable>(_ => DownServers());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static bool IsNeeded(ActorSystem system) =>
        system.Settings.Config.GetString($"{Resolver}.active-strategy") == "lease-majority";

    protected override void PreStart() =>
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IReachabilityEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private static bool IsServer(Member member) =>
        member.HasRole(ClusterNames.ServerRole) && !member.HasRole(ClusterNames.ApplicationRole);

    private void DownServers()
    {
        var unreachable = _cluster.State.Unreachable
            .Where(static member => member.Status is not (MemberStatus.Down or MemberStatus.Exiting)).ToList();
        if (_cluster.IsTerminated || !unreachable.TrueForAll(IsServer)) return;
        foreach (var server in unreachable)
        {
            Context.GetLogger().Info("The server {0} is unreachable, and is downed without the lease.", server.Address);
            _cluster.Down(server.Address);
        }
    }

    private sealed record Stable;
}
