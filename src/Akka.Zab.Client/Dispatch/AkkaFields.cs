using System.Collections.Concurrent;
using System.Reflection;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Akka.Zab.Client.Dispatch;

/// <summary>The private fields of Akka.NET through which we stop and observe the application's actors.</summary>
/// <remarks>
/// The public ways leave silent gaps. A default mailbox reaches neither a running system nor an actor that names its
/// own, and wrapped props reach neither entities nor a supervisor's child.
/// </remarks>
internal static class AkkaFields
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
    public static void Check() => _ = (Queue, Plugins, Pipelines, Instance);

    /// <exception cref="NotSupportedException">The field is missing, or has another type.</exception>
    internal static FieldInfo Require<T>(FieldInfo? found, string name) => found?.FieldType == typeof(T)
        ? found
        : throw new NotSupportedException(
            $"Akka.NET {typeof(Mailbox).Assembly.GetName().Version} lacks the field {name}, without which Akka.Zab "
            + "cannot stop the actors of a lost lease or leadership. Upgrade Akka.Zab, or use the version of Akka.NET "
            + "that its package names.");
}
