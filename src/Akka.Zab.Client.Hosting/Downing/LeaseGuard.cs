using Akka.Actor;
using Akka.Event;
using static Akka.Zab.Client.AkkaLookups.Names;

namespace Akka.Zab.Hosting;

/// <summary>
/// Gives the configured lease to a singleton's manager or a shard region that has none, before it handles a message.
/// Settings from another section or from code ignore <c>use-lease</c>, and an evicted node may run on unaware.
/// </summary>
internal sealed class LeaseGuard(EvictingNode node) : ActorProducerPluginBase
{
    public override bool CanBeAppliedTo(Type actorType) => actorType.FullName is SingletonManager or ShardRegion;

    public override void AfterIncarnated(ActorBase actor, IActorContext context)
    {
        var arguments = context.Props.Arguments;
        // A region's proxy has the same type and settings, but no props for entities.
        if (!arguments.Any(static argument => argument is Props or Func<string, Props>)) return;
        if (ToolSettings.LeaseOf(arguments) is not { } section) GiveLease(actor, context);
        else if (!LeaseDefaults.IsOurs(section)) node.Abstain($"{context.Self.Path} has the lease {section}");
    }

    private static void GiveLease(ActorBase actor, IActorContext context)
    {
        var isManager = actor.GetType().FullName == SingletonManager;
        var key = isManager ? LeaseDefaults.SingletonKey
            : context.Self.Path.Name.StartsWith("sharded-daemon-process-", StringComparison.Ordinal)
                ? LeaseDefaults.DaemonProcessKey
                : LeaseDefaults.ShardingKey;
        // An empty setting is the documented way to do without leases.
        if (context.System.Settings.Config.GetString(key) is not { Length: > 0 } section) return;
        Exception? cause = null;
        try
        {
            var isGiven = isManager
                ? ToolSettings.TrySetSingletonLease(actor, context.System, section)
                : ToolSettings.TrySetShardLease(actor, context.System, section);
            if (isGiven) return;
        }
        // Akka.NET only logs what a plug-in throws, and would let the actor run.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            cause = e;
        }
        context.Stop(context.Self);
        Logging.GetLogger(context.System, typeof(LeaseGuard)).Error(
            cause,
            "{0} is stopped, because its settings have no lease, so its actors could run twice. Derive them from "
            + "ClusterSingletonManagerSettings.Create(system) or ClusterShardingSettings.Create(system), or call "
            + "WithLeaseSettings.", context.Self.Path);
    }
}
