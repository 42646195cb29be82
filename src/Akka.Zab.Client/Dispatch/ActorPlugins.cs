using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Zab.Client.Dispatch;

/// <summary>Adds producer plug-ins to a running actor system.</summary>
/// <remarks>
/// Akka's <c>Register</c> changes the list of plug-ins without a lock, which fails any actor that is starting
/// meanwhile. It also misses every type of actor that has started before.
/// </remarks>
internal static class ActorPlugins
{
    private static readonly Lock Adding = new();

    /// <summary>Applies a plug-in to every later start of an actor, unless one of its type is registered.</summary>
    /// <exception cref="NotSupportedException">This version of Akka.NET lacks a field.</exception>
    public static void Add(ActorProducerPipelineResolver resolver, IActorProducerPlugin plugin)
    {
        AkkaLookups.RequireFields();
        lock (Adding)
        {
            if (resolver.IsRegistered(plugin)) return;
            var plugins = (List<IActorProducerPlugin>)AkkaLookups.Plugins.GetValue(resolver)!;
            AkkaLookups.Plugins.SetValue(resolver, new List<IActorProducerPlugin>(plugins) { plugin });
            // The cache is replaced second, so that the new one is filled only from the new list.
            AkkaLookups.Pipelines.SetValue(resolver, new ConcurrentDictionary<Type, ActorProducerPipeline>());
        }
    }
}
