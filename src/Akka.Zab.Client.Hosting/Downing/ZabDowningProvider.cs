using Akka.Actor;
using Akka.Cluster;
using Akka.Event;

namespace Akka.Zab.Hosting;

/// <summary>Runs the provider that the node would otherwise have, but only while the ensemble cannot decide.</summary>
internal sealed class ZabDowningProvider : IFallbackDowningProvider
{
    private readonly Cluster.Cluster _cluster;
    private readonly bool _mayEvict;

    public ZabDowningProvider(ActorSystem system, Cluster.Cluster cluster)
    {
        _cluster = cluster;
        _mayEvict = EvictionSettings.FindObstacle(system.Settings.Config, system.Name) is null;
        var hidden = EvictionSettings.HiddenProvider(system.Settings.Config, system.Name);
        Fallback = (IDowningProvider)Activator.CreateInstance(hidden, system, cluster)!;
    }

    public IDowningProvider Fallback { get; }

    /// <summary>Akka's own margin, which <see cref="RemovalMargin"/> shortens only while that is safe.</summary>
    public TimeSpan DownRemovalMargin => Fallback.DownRemovalMargin;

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
