using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using Akka.Util;

namespace Akka.Zab.Hosting;

/// <summary>
/// Akka.NET's cluster provider, except that it does not quarantine a seed node that the cluster has removed. Sessions
/// use the same association, and must not end with a server's cluster membership.
/// </summary>
internal sealed class ApplicationActorRefProvider : ClusterActorRefProvider, IRemoteActorRefProvider
{
    private readonly HashSet<Address> _servers;

    public ApplicationActorRefProvider(string name, Settings settings, EventStream events)
        : base(name, settings, events)
    {
        _servers = SeedNodeSettings.ServersOf(settings.Config);
        // A fallback replaces Akka's default, but not a detector that the application has chosen.
        var detector = typeof(ApplicationFailureDetector).TypeQualifiedName();
        settings.InjectTopLevelFallback($"akka.cluster.failure-detector.implementation-class = \"{detector}\"");
    }

    public static ProviderSelection Selection { get; } =
        new ProviderSelection.Custom(typeof(ApplicationActorRefProvider).TypeQualifiedName(), "cluster", true);

    void IRemoteActorRefProvider.Quarantine(Address address, int? uid)
    {
        if (!_servers.Contains(address)) Quarantine(address, uid);
    }
}
