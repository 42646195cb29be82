using Akka.Hosting;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.Hosting;

/// <summary>Adds the client actor to an Akka.Hosting application.</summary>
public static class ZabClientActorHostingExtensions
{
    /// <summary>
    /// Starts a client actor, and registers it in the <see cref="ActorRegistry"/> under the key <see cref="ZabClientActor"/>. It uses
    /// the servers of <c>WithZabClient</c>, or else the member of <c>WithZabMember</c>. Call this before adding actors that need it.
    /// </summary>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="options">The actor's limits; null for the defaults.</param>
    /// <returns>The builder.</returns>
    public static AkkaConfigurationBuilder WithZabClientActor(this AkkaConfigurationBuilder builder, ZabClientActorOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.WithActors((system, registry) =>
        {
            if (!registry.TryGet<ZabClientActor>(out _)) registry.Register<ZabClientActor>(ZabClientActor.Start(system, options));
        });
    }
}
