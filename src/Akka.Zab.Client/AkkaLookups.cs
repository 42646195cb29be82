using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Akka.Actor;
using Akka.Coordination;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Akka.Zab.Client;

/// <summary>The types, members and actors of Akka.NET that any project finds by name.</summary>
/// <remarks>
/// The four fields stop and observe the application's actors, so they are required. The members of the nested classes
/// are null if their package is absent or has changed; each class loads its package only when it is used.
/// </remarks>
internal static class AkkaLookups
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>A mailbox's queue.</summary>
    public static FieldInfo Queue => field ??= Require<IMessageQueue>(
        typeof(Mailbox).GetField("<MessageQueue>k__BackingField", Private), "Mailbox.MessageQueue");

    /// <summary>The producer plug-ins of an actor system.</summary>
    public static FieldInfo Plugins => field ??= Require<List<IActorProducerPlugin>>(
        typeof(ActorProducerPipelineResolver).GetField("_plugins", Private), "ActorProducerPipelineResolver._plugins");

    /// <summary>The cache of the plug-ins that apply to each type of actor.</summary>
    public static FieldInfo Pipelines => field ??= Require<ConcurrentDictionary<Type, ActorProducerPipeline>>(
        typeof(ActorProducerPipelineResolver).GetField("_pipelines", Private),
        "ActorProducerPipelineResolver._pipelines");

    /// <summary>The current instance of a cell's actor.</summary>
    public static FieldInfo Instance => field ??= Require<ActorBase>(
        typeof(ActorCell).GetField("<Actor>k__BackingField", Private), "ActorCell.Actor");

    /// <summary>Fails the start of whatever needs the fields, which must not run without them.</summary>
    /// <exception cref="NotSupportedException">This version of Akka.NET lacks a field.</exception>
    public static void RequireFields() => _ = (Queue, Plugins, Pipelines, Instance);

    /// <exception cref="NotSupportedException">The field is missing, or has another type.</exception>
    internal static FieldInfo Require<T>(FieldInfo? found, string name) => found?.FieldType == typeof(T)
        ? found
        : throw new NotSupportedException(
            $"Akka.NET {typeof(Mailbox).Assembly.GetName().Version} lacks the field {name}, without which Akka.Zab "
            + "cannot stop the actors of a lost lease or leadership. Upgrade Akka.Zab, or use the version of Akka.NET "
            + "that its package names.");

    /// <summary>The full names of types that are only recognized.</summary>
    public static class Names
    {
        public const string SingletonManager = "Akka.Cluster.Tools.Singleton.ClusterSingletonManager";
        public const string ShardRegion = "Akka.Cluster.Sharding.ShardRegion";
        public const string DDataCoordinator = "Akka.Cluster.Sharding.DDataShardCoordinator";
        public const string PersistentCoordinator = "Akka.Cluster.Sharding.PersistentShardCoordinator";
        public const string InitJoin = "Akka.Cluster.InternalClusterAction+InitJoin";
        public const string InitJoinAck = "Akka.Cluster.InternalClusterAction+InitJoinAck";
        public const string Disassociated = "Akka.Remote.EndpointDisassociatedException";
        public const string TestDispatcher = "Akka.TestKit.CallingThreadDispatcher";
    }

    /// <summary>Paths below the system guardian.</summary>
    public static class SystemActors
    {
        public static readonly string[] EndpointManager = ["endpointManager"], Transports = ["transports"];
        public static readonly string[] RemoteWatcher = ["remote-watcher"], Sharding = ["sharding"];
        public static readonly string[] ClusterPublisher = ["cluster", "core", "publisher"];
    }

    public static class Remote
    {
        /// <summary>The connection in the message that delivers it to the actor that requested it.</summary>
        public static readonly PropertyInfo? DeliveredHandle =
            Type.GetType("Akka.Remote.EndpointWriter+Handle, Akka.Remote")?.GetProperty("ProtocolHandle");

        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)]
        public static readonly Type? ProtocolManager =
            Type.GetType("Akka.Remote.Transport.AkkaProtocolManager, Akka.Remote");
        public static readonly MethodInfo? ConnectionName = ProtocolManager?.GetMethod("ActorNameFor", Private);
    }

    public static class Cluster
    {
        private const string Extension = "Akka.Cluster.Cluster, Akka.Cluster";

        public static readonly PropertyInfo? State = Type.GetType(Extension)?.GetProperty("State");
        public static readonly MethodInfo? OnRemoved =
            Type.GetType(Extension)?.GetMethod("RegisterOnMemberRemoved", [typeof(Action)]);
        public static readonly PropertyInfo? Members =
            Type.GetType("Akka.Cluster.ClusterEvent+CurrentClusterState, Akka.Cluster")?.GetProperty("Members");
        public static readonly PropertyInfo? Address =
            Type.GetType("Akka.Cluster.Member, Akka.Cluster")?.GetProperty("Address");

        // Only this internal event says who accuses whom, and tells a node that it is accused itself.
        public static readonly PropertyInfo? Reachability =
            Type.GetType("Akka.Cluster.ClusterEvent+ReachabilityChanged, Akka.Cluster")?.GetProperty("Reachability");
        public static readonly PropertyInfo? Observers =
            Type.GetType("Akka.Cluster.Reachability, Akka.Cluster")?.GetProperty("ObserversGroupedByUnreachable");
    }

    public static class Singleton
    {
        private const string Manager = $"{Names.SingletonManager}, Akka.Cluster.Tools";
        private const string Settings = $"{Names.SingletonManager}Settings, Akka.Cluster.Tools";

        public static readonly FieldInfo? LeaseName = Type.GetType(Manager)?.GetField("_singletonLeaseName", Private);
        public static readonly FieldInfo? Lease = Type.GetType(Manager)?.GetField("_lease", Private);
        public static readonly FieldInfo? Margin = Type.GetType(Manager)?.GetField("_removalMargin", Private);
        public static readonly PropertyInfo? Role = Type.GetType(Settings)?.GetProperty("Role");
        public static readonly PropertyInfo? LeaseSettings = Type.GetType(Settings)?.GetProperty("LeaseSettings");
    }

    public static class Sharding
    {
        private const string Settings = "Akka.Cluster.Sharding.ClusterShardingSettings, Akka.Cluster.Sharding";
        private const string Logic = "Akka.Cluster.Sharding.ShardCoordinator, Akka.Cluster.Sharding";

        public static readonly FieldInfo? RegionSettings =
            Type.GetType($"{Names.ShardRegion}, Akka.Cluster.Sharding")?.GetField("_settings", Private);
        public static readonly FieldInfo? Role = Type.GetType(Settings)?.GetField("Role");
        public static readonly FieldInfo? LeaseSettings = Type.GetType(Settings)?.GetField("LeaseSettings");
        public static readonly MethodInfo? WithLease =
            Type.GetType(Settings)?.GetMethod("WithLeaseSettings", [typeof(LeaseUsageSettings)]);

        // Both kinds of coordinator keep their common logic in one object, which has the margin.
        public static readonly FieldInfo? DDataLogic =
            Type.GetType($"{Names.DDataCoordinator}, Akka.Cluster.Sharding")?.GetField("_baseImpl", Private);
        public static readonly FieldInfo? PersistentLogic =
            Type.GetType($"{Names.PersistentCoordinator}, Akka.Cluster.Sharding")?.GetField("_baseImpl", Private);
        public static readonly FieldInfo? Margin = Type.GetType(Logic)?.GetField("_removalMargin", Private);
    }

    public static class Persistence
    {
        public static readonly PropertyInfo? IsRecovering =
            Type.GetType("Akka.Persistence.Eventsourced, Akka.Persistence")?.GetProperty("IsRecovering");
        public static readonly FieldInfo? IsReplayFilterOn =
            Type.GetType("Akka.Persistence.Journal.AsyncWriteJournal, Akka.Persistence")
                ?.GetField("_isReplayFilterEnabled", Private);
    }

    public static class Sql
    {
        public const string Journal = "Akka.Persistence.Sql.Journal.SqlWriteJournal";

        public static readonly PropertyInfo? DataOptions =
            Type.GetType("Akka.Persistence.Sql.Config.DataOptionsSetup, Akka.Persistence.Sql")
                ?.GetProperty("DataOptions", Private | BindingFlags.Public);
    }

    public static class Hosting
    {
        public static readonly FieldInfo? SystemName =
            Type.GetType("Akka.Hosting.AkkaConfigurationBuilder, Akka.Hosting")
                ?.GetField("ActorSystemName", Private | BindingFlags.Public);
    }
}
