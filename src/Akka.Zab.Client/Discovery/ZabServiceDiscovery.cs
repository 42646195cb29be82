using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Discovery;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Discovery;

/// <summary>
/// An Akka.Discovery method that looks up instances in a <see cref="ZabServiceRegistry"/>, and can register its own
/// node there. Configuration, with the defaults:
/// <code>
/// akka.discovery.method = zab
/// akka.discovery.zab {
///   class = "Akka.Zab.Client.Discovery.ZabServiceDiscovery, Akka.Zab.Client"
///   servers = []           # addresses of actor systems; empty for what akka.zab.client says
///   connect-string = ""    # or, over ZooKeeper's protocol: host:port,host:port/chroot
///   session-timeout = 10s  # an instance that dies is off the list after this; unless given, that of akka.zab.client
///   path = "/services"     # the registry's znode
///   register {             # lists this node: from the start with the extension ZabListing, else from the first look-up
///     service = ""         # under this name; empty to list nothing
///     address = ""         # empty for the actor system's own, such as akka.tcp://orders@10.0.0.1:4051
///     id = ""              # unique within the service; empty for the address's host:port
///     metadata {}          # whatever else; port.management = 8558 is a port with a name
///   }
/// }
/// </code>
/// </summary>
/// <remarks>
/// A lookup returns the healthy instances, ordered by id. A port name selects the instances that have <c>port.NAME</c>
/// in their metadata; without one, the port of the address is returned. A protocol excludes the instances whose
/// <c>protocol</c> metadata names a different one. The names of services, ports and protocols ignore case.
/// <para>
/// The first lookup of a service reads it and sets watches. Later lookups are answered from that cache, also while the
/// servers are unreachable for longer than the session timeout. An unknown service yields an empty result. A lookup
/// that times out fails with <see cref="TimeoutException"/>; a first one that the servers reject, with
/// <see cref="ZabException"/>. Leases and discovery that use the same servers share one session, which is closed with
/// the actor system.
/// </para>
/// </remarks>
public sealed class ZabServiceDiscovery : ServiceDiscovery
{
    private readonly ConcurrentDictionary<string, WatchedService> _services = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _stop = new();
    private readonly ZabSessions _sessions;
    private readonly string _path;
    private readonly ILoggingAdapter _log;

    /// <summary>Called by Akka.Discovery.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="config">The method's configuration section.</param>
    /// <exception cref="ConfigurationException">A setting is invalid; the message names it.</exception>
    public ZabServiceDiscovery(ExtendedActorSystem system, Config config)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(config);
        _log = Logging.GetLogger(system, typeof(ZabServiceDiscovery));
        _path = DiscoverySettings.Path(config);
        var registered = DiscoverySettings.Registered(system, config);
        _sessions = SharedClients.Get(system).SessionsOf(config);
        system.RegisterOnTermination(_stop.Cancel);
        if (registered is not var (service, instance)) return;
        var listing = ZabServiceRegistry.Presence(_sessions.GetAsync, _path, service, instance);
        LogAsync(listing, service, instance, _log).Forget();
        // Off the list before it stops to serve.
        CoordinatedShutdown.Get(system).AddTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind, "zab-take-off-the-list", async () =>
            {
                await listing.DisposeAsync().ConfigureAwait(false);
                return Done.Instance;
            });
        system.RegisterOnTermination(() => _ = listing.DisposeAsync().AsTask());
    }

    /// <inheritdoc/>
    /// <exception cref="TimeoutException">No response within <paramref name="resolveTimeout"/>.</exception>
    /// <exception cref="ZabException">The servers rejected the request.</exception>
    public override async Task<Resolved> Lookup(Lookup lookup, TimeSpan resolveTimeout)
    {
        ArgumentNullException.ThrowIfNull(lookup);
        var service = _services.GetOrAdd(lookup.ServiceName, Watch);
        try
        {
            return (await service.InstancesAsync().WaitAsync(resolveTimeout).ConfigureAwait(false)).Resolve(lookup);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"The lookup of the service {lookup.ServiceName} got no answer within {resolveTimeout}.");
        }
    }

    private WatchedService Watch(string service) => new(
        new SessionSource(_sessions), zab => new ServiceSpellings(zab, _path, service).WatchAsync(_stop.Token),
        failure => _log.Warning("The service {0} cannot be read; retrying: {1}", service, failure.Message),
        _stop.Token);

    private static async Task LogAsync(
        ZabPresence listing, string service, ServiceInstance instance, ILoggingAdapter log)
    {
        var logged = new FailureFilter();
        await foreach (var (isThere, failure) in listing.ReadStatesAsync().ConfigureAwait(false))
        {
            if (isThere) log.Info("{0} is registered as instance {1} of the service {2}.", instance.Address, instance.Id, service);
            else if (failure is not null && logged.IsNew(failure))
                log.Warning("Instance {0} is not registered in the service {1} yet: {2}", instance.Id, service, failure.Message);
            if (failure is null) logged.Reset();
        }
    }
}
