using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Coordination;
using Akka.Zab.Client;
using Akka.Zab.Hosting;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>
/// Akka.NET's split-brain resolver, counting only application nodes. The cluster leader of each side of a partition decides, and that
/// may be a server, so a server must count as the application does.
/// </summary>
internal sealed class ServerDowningProvider : IDowningProvider
{
    private readonly SplitBrainResolverProvider _allNodes;
    private readonly SplitBrainResolverProvider _applicationNodes;

    public ServerDowningProvider(ActorSystem system, Cluster.Cluster cluster)
    {
        // Each provider keeps the configuration that it was created with. A role that the operator has set applies to both.
        _allNodes = new SplitBrainResolverProvider(system, cluster);
        system.Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString(
            string.Join('\n', ClusterNames.ResolverRoleKeys.Select(key => $"{key} = {ClusterNames.ApplicationRole}"))));
        _applicationNodes = new SplitBrainResolverProvider(system, cluster);
        DowningActorProps = Props.Create(() => new ResolverSwitch(cluster, this));
    }

    /// <summary>The type name for <c>akka.cluster.downing-provider-class</c>.</summary>
    public static string FullName { get; } =
        $"{typeof(ServerDowningProvider).FullName}, {typeof(ServerDowningProvider).Assembly.GetName().Name}";

    public TimeSpan DownRemovalMargin => _allNodes.DownRemovalMargin;

    public Props DowningActorProps { get; }

    /// <summary>
    /// Runs the resolver for application nodes while this server hears one, and that for all nodes if there are none.
    /// In between it runs neither, because it cannot tell the application's failure from its own isolation. It also
    /// runs neither while the ensemble decides who is downed.
    /// </summary>
    private sealed class ResolverSwitch : ReceiveActor, IWithTimers
    {
        private readonly Cluster.Cluster _cluster;
        private readonly Heartbeats _heartbeats;
        private readonly ServerDowningProvider _providers;
        private readonly SplitBrainResolverSettings _settings = new(Context.System.Settings.Config);
        private IDowningProvider? _provider;
        private IActorRef? _resolver;

        public ResolverSwitch(Cluster.Cluster cluster, ServerDowningProvider providers)
        {
            (_cluster, _heartbeats, _providers) = (cluster, Heartbeats.Of(cluster), providers);
            Receive<ClusterEvent.IMemberEvent>(_ => CheckSoon());
            Receive<Check>(_ => Choose());
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart()
        {
            Context.ActorOf(Props.Create<ServerDowningActor>(_cluster, (Func<Member, bool>)_heartbeats.Hears));
            _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        }

        protected override void PostStop()
        {
            _cluster.Unsubscribe(Self);
            StopResolver();
        }

        // The cluster's state may lag behind its events, and silence causes no event.
        private void CheckSoon()
        {
            if (!Timers.IsTimerActive(nameof(Check)))
                Timers.StartSingleTimer(nameof(Check), new Check(), _cluster.StableAfter() / 20);
        }

        private void Choose()
        {
            var nodes = _cluster.Applications();
            if (nodes.Length > 0) CheckSoon();
            var isEvicting = nodes.Length > 0 && Participation.Of(_cluster).IsEvicting;
            var provider = isEvicting || _heartbeats.HasLostApplication ? null
                : nodes.Any(ClusterMembers.IsCounted) ? _providers._applicationNodes
                : _providers._allNodes;
            if (provider == _provider) return;
            StopResolver();
            (_provider, _resolver) = (provider, provider is null ? null : Context.ActorOf(provider.DowningActorProps));
        }

        private void StopResolver()
        {
            if (_resolver is null) return;
            Context.Stop(_resolver);
            if (_settings.DowningStrategy != "lease-majority") return;
            var settings = _settings.LeaseMajoritySettings;
            var lease = LeaseProvider.Get(Context.System).GetLease(
                settings.SafeLeaseName(Context.System.Name), settings.LeaseImplementation,
                _cluster.SelfAddress.HostPort());
            // The other side of a partition must not get the lease while it may still decide.
            _ = ReleaseAsync(lease, lease.CheckLease() ? settings.ReleaseAfter : TimeSpan.Zero);
        }

        private static async Task ReleaseAsync(Lease lease, TimeSpan delay)
        {
            await Task.Delay(delay).ConfigureAwait(false);
            await ((Task)lease.Release()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        private sealed record Check;
    }
}
