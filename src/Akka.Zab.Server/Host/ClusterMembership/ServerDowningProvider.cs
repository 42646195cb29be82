using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Zab.Client;

namespace Akka.Zab.Server.Host.ClusterMembership;

/// <summary>
/// Akka.NET's split-brain resolver, counting only application nodes. The cluster leader of each side of a partition decides, and that
/// may be a server, so a server must count as the application does.
/// </summary>
internal sealed class ServerDowningProvider : IDowningProvider
{
    readonly SplitBrainResolverProvider _allNodes;
    readonly SplitBrainResolverProvider _applicationNodes;

    public ServerDowningProvider(ActorSystem system, Cluster.Cluster cluster)
    {
        // Each provider keeps the configuration that it was created with. A role that the operator has set applies to both.
        _allNodes = new SplitBrainResolverProvider(system, cluster);
        system.Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString(
            string.Join('\n', ClusterNames.ResolverRoleKeys.Select(key => $"{key} = {ClusterNames.ApplicationRole}"))));
        _applicationNodes = new SplitBrainResolverProvider(system, cluster);
        DowningActorProps = Props.Create(() => new ResolverSwitch(cluster, _allNodes, _applicationNodes));
    }

    /// <summary>The type name for <c>akka.cluster.downing-provider-class</c>.</summary>
    public static string FullName { get; } =
        $"{typeof(ServerDowningProvider).FullName}, {typeof(ServerDowningProvider).Assembly.GetName().Name}";

    public TimeSpan DownRemovalMargin => _allNodes.DownRemovalMargin;

    public Props DowningActorProps { get; }

    /// <summary>
    /// Runs the resolver for application nodes while one of them is reachable. Without one, that resolver would down every server on
    /// this side, for example when the only application node crashes.
    /// </summary>
    sealed class ResolverSwitch : ReceiveActor
    {
        readonly Cluster.Cluster _cluster;
        readonly HashSet<UniqueAddress> _applications = [];
        readonly HashSet<UniqueAddress> _unreachable = [];
        (IDowningProvider Provider, IActorRef Actor)? _running;

        public ResolverSwitch(Cluster.Cluster cluster, IDowningProvider allNodes, IDowningProvider applicationNodes)
        {
            _cluster = cluster;
            Receive<ClusterEvent.IClusterDomainEvent>(change =>
            {
                Track(change);
                Run(_applications.IsSubsetOf(_unreachable) ? allNodes : applicationNodes);
            });
        }

        protected override void PreStart() => _cluster.Subscribe(
            Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));

        protected override void PostStop() => _cluster.Unsubscribe(Self);

        void Track(ClusterEvent.IClusterDomainEvent change)
        {
            switch (change)
            {
                case ClusterEvent.UnreachableMember { Member: var member }:
                    _unreachable.Add(member.UniqueAddress);
                    break;
                case ClusterEvent.ReachableMember { Member: var member }:
                    _unreachable.Remove(member.UniqueAddress);
                    break;
                case ClusterEvent.IMemberEvent { Member: { Status: MemberStatus.Up or MemberStatus.Leaving } member }:
                    if (member.HasRole(ClusterNames.ApplicationRole)) _applications.Add(member.UniqueAddress);
                    break;
                case ClusterEvent.IMemberEvent { Member: var member }:
                    _applications.Remove(member.UniqueAddress);
                    if (member.Status == MemberStatus.Removed) _unreachable.Remove(member.UniqueAddress);
                    break;
            }
        }

        void Run(IDowningProvider provider)
        {
            if (_running?.Provider == provider) return;
            if (_running is { } earlier) Context.Stop(earlier.Actor);
            _running = (provider, Context.ActorOf(provider.DowningActorProps));
        }
    }
}
