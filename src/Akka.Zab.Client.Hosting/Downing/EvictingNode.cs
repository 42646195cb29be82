using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Hosting;

/// <summary>
/// An application node's part in evictions. It starts with the actor system, because the node joins at that time, and
/// the application's start-up code may take longer than the others wait for its znode. Thread-safe.
/// </summary>
internal sealed class EvictingNode : IExtension
{
    private readonly Cluster.Cluster _cluster;
    private readonly ILoggingAdapter _log;
    private readonly bool _isEarly;
    private readonly NodeZnodes? _znodes;
    private readonly PermitKeeper? _permit;
    private bool _abstains;

    private EvictingNode(ExtendedActorSystem system)
    {
        _cluster = Cluster.Cluster.Get(system);
        _log = Logging.GetLogger(system, typeof(EvictingNode));
        _isEarly = _cluster.SelfRoles.Contains(ClusterNames.EarlyDowningRole);
        var config = system.Settings.Config;
        if (EvictionSettings.FindObstacle(config, system.Name) is { } obstacle) Abstain(obstacle);
        else
        {
            var znodes = _znodes = new NodeZnodes(_cluster, _log);
            if (SeedNodeSettings.HasSeedNodes(config)) _permit = new PermitKeeper(_cluster, znodes);
            var margin = new RemovalMargin(_cluster.DowningProvider.DownRemovalMargin, _log);
            if (config.GetString("akka.cluster.down-removal-margin") is null or "off")
                ActorPlugins.Add(system.ActorPipelineResolver, margin);
            system.SystemActorOf(Props.Create(() => new EvictionActor(znodes, margin)), EvictionActor.Name);
        }
        ParticipationActor.Start(system, () => TakesPart ? _znodes!.FullFolder : Participation.NoFolder);
        ActorPlugins.Add(system.ActorPipelineResolver, new LeaseGuard(this));
        NodeHealth.Register(_cluster);
    }

    /// <summary>True if this node has read its own eviction record.</summary>
    public bool IsEvicted => _znodes is { Own.IsEvicted: true };

    /// <summary>True unless this node knows that it has no record, or takes no part.</summary>
    public bool MayBeEvicted => IsEvicted || (TakesPart && !(_znodes!.IsConnected && _znodes.Own.IsLoaded));

    /// <summary>True if this node takes part, and has no znode or no server.</summary>
    public bool IsDisconnected => TakesPart && !_znodes!.IsConnected;

    /// <summary>What the servers refuse of this node's evictions and permits; null if nothing.</summary>
    public string? Refusal => _znodes?.Refusal;

    private bool TakesPart => !Volatile.Read(ref _abstains) && _znodes is { IsRefused: false };

    public static EvictingNode Of(ActorSystem system) => system.WithExtension<EvictingNode, Provider>();

    /// <inheritdoc cref="PermitKeeper.Cover"/>
    public void Cover(ZabSessions sessions) => _permit?.Cover(sessions);

    /// <summary>Leaves the cluster to Akka's resolver, for as long as this node is a member.</summary>
    /// <param name="reason">The end of a sentence that starts with "because".</param>
    public void Abstain(string reason)
    {
        if (Interlocked.Exchange(ref _abstains, true)) return;
        const string Text = "This node takes no part in evictions, because {0}.";
        if (_isEarly) _log.Warning($"{Text} WithZabDowning therefore has no effect.", reason);
        else _log.Info(Text, reason);
    }

    internal sealed class Provider : ExtensionIdProvider<EvictingNode>
    {
        public override EvictingNode CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
