using Akka.Actor;
using Akka.Configuration;

namespace Akka.Zab.Client.Discovery;

/// <summary>
/// Registers this node as configured in <c>akka.discovery.zab.register</c> when the actor system starts, instead of at
/// the first lookup: <c>akka.extensions = ["Akka.Zab.Client.Discovery.ZabListingProvider, Akka.Zab.Client"]</c>.
/// Members of the ensemble and Akka.Hosting's <c>WithZabDiscovery</c> load it automatically.
/// </summary>
public sealed class ZabListing : IExtension
{
    internal const string Method = "zab";

    internal ZabListing(ActorSystem system) => Akka.Discovery.Discovery.Get(system).LoadServiceDiscovery(Method);

    /// <summary>True if a configuration names a service to register the node in.</summary>
    /// <param name="config">The actor system's configuration.</param>
    internal static bool IsWanted(Config config) =>
        config.GetString($"akka.discovery.{Method}.register.service", "").Length > 0;
}

/// <summary>The extension id of <see cref="ZabListing"/>, for <c>akka.extensions</c>.</summary>
public sealed class ZabListingProvider : ExtensionIdProvider<ZabListing>
{
    /// <summary>Registers the node.</summary>
    /// <param name="system">The actor system.</param>
    /// <exception cref="ConfigurationException">A setting of <c>akka.discovery.zab</c> is invalid.</exception>
    public override ZabListing CreateExtension(ExtendedActorSystem system) => new(system);
}
