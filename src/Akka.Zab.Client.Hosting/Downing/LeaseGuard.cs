using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Hosting;

/// <summary>
/// Stops a singleton's manager or a shard region that has no lease, before it handles a message. Settings that are
/// built in code ignore <c>use-lease</c>, and the short removal margin would then run their actors twice.
/// </summary>
internal sealed class LeaseGuard : ActorProducerPluginBase, IExtension
{
    public override bool CanBeAppliedTo(Type actorType) => actorType.FullName
        is "Akka.Cluster.Tools.Singleton.ClusterSingletonManager" or "Akka.Cluster.Sharding.ShardRegion";

    // Akka.NET only logs what a plug-in throws, and would let the actor run.
    public override void AfterIncarnated(ActorBase actor, IActorContext context)
    {
        var arguments = context.Props.Arguments;
        // A region's proxy has the same type and settings, but no props for entities.
        if (!arguments.Any(static argument => argument is Props or Func<string, Props>)) return;
        if (!ToolSettings.LacksLease(arguments)) return;
        context.Stop(context.Self);
        Logging.GetLogger(context.System, typeof(LeaseGuard)).Error(
            "{0} is stopped, because its settings have no lease, and with WithZabDowning its actors could run twice. "
            + "Derive them from ClusterSingletonManagerSettings.Create(system) or "
            + "ClusterShardingSettings.Create(system), or call WithLeaseSettings.", context.Self.Path);
    }

    /// <summary>Registers the guard when the actor system starts, and so before the application's actors.</summary>
    internal sealed class Provider : ExtensionIdProvider<LeaseGuard>
    {
        public override LeaseGuard CreateExtension(ExtendedActorSystem system)
        {
            var guard = new LeaseGuard();
            ActorPlugins.Add(system.ActorPipelineResolver, guard);
            return guard;
        }
    }
}
