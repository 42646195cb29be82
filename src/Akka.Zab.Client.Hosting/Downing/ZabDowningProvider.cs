using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>Runs the provider that the node would otherwise have, but only while the ensemble cannot decide.</summary>
internal sealed class ZabDowningProvider : IFallbackDowningProvider
{
    private static readonly TimeSpan ShortMargin = TimeSpan.FromSeconds(1);

    private readonly Cluster.Cluster _cluster;
    private readonly bool _mayEvict;

    public ZabDowningProvider(ActorSystem system, Cluster.Cluster cluster)
    {
        _cluster = cluster;
        _mayEvict = EvictionSettings.FindObstacle(cluster) is null;
        var hidden = EvictionSettings.HiddenProvider(cluster);
        Fallback = (IDowningProvider)Activator.CreateInstance(hidden, system, cluster)!;
        HasShortMargin = _mayEvict && cluster.SelfRoles.Contains(ClusterNames.EarlyDowningRole)
            && system.Settings.Config.GetString("akka.cluster.down-removal-margin") is null or "off";
    }

    public IDowningProvider Fallback { get; }

    /// <summary>True if the leases replace Akka's wait after a removal.</summary>
    public bool HasShortMargin { get; }

    public TimeSpan DownRemovalMargin => HasShortMargin ? ShortMargin : Fallback.DownRemovalMargin;

    public Props? DowningActorProps =>
        _mayEvict ? Props.Create(() => new FallbackSwitch(_cluster, Fallback)) : Fallback.DowningActorProps;

    private sealed class FallbackSwitch : ReceiveActor, IWithTimers
    {
        private readonly ILoggingAdapter _log = Context.GetLogger();
        private readonly Cluster.Cluster _cluster;
        private readonly IDowningProvider _fallback;
        private IActorRef? _resolver;

        public FallbackSwitch(Cluster.Cluster cluster, IDowningProvider fallback)
        {
            _cluster = cluster;
            _fallback = fallback;
            Receive<Check>(_ => Choose());
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() =>
            Timers.StartPeriodicTimer(nameof(Check), new Check(), TimeSpan.FromMilliseconds(500));

        private void Choose()
        {
            if (!_cluster.SelfMember.IsActive()) return;
            var obstacle = Participation.Of(_cluster).FindObstacle();
            if (obstacle is not null && _resolver is null)
            {
                _log.Info("Akka's resolver decides who is downed, because {0}.", obstacle);
                _resolver = Context.ActorOf(_fallback.DowningActorProps);
            }
            else if (obstacle is null && _resolver is not null)
            {
                _log.Info("The ensemble now decides who is downed.");
                Context.Stop(_resolver);
                _resolver = null;
            }
        }

        private sealed record Check : INoSerializationVerificationNeeded, IDeadLetterSuppression;
    }
}
