using System.Net;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Keeps Akka.Remote from quarantining servers and clients. When a connection breaks and nothing more is sent, its
/// endpoint stays idle for <c>quarantine-after-silence</c>, two days, and then bans the peer's process.
/// </summary>
/// <remarks>
/// An idle endpoint is reconnected if its peer still listens, and is otherwise stopped, as Akka.Remote does after a
/// failed connect. Stopping every one would restart the numbering of system messages, which a live peer would then drop
/// as duplicates. An application's other peers are left to its own settings.
/// </remarks>
/// <param name="interval">The time between two sweeps, and the timeout of a probe.</param>
internal sealed class IdleEndpoints(TimeSpan interval) : UntypedActor, IWithTimers
{
    /// <summary>The name of this system actor.</summary>
    public const string Name = "zab-idle-endpoints";

    private const string EndpointPrefix = "reliableEndpointWriter-";

    // An idle endpoint is resolved within three intervals, which leaves as many for a busy machine.
    private const int SweepsPerSilence = 6;

    private static readonly TimeSpan LongestInterval = TimeSpan.FromSeconds(10);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly HashSet<Address> _servers = [];
    private readonly HashSet<Address> _clients = [];
    private HashSet<ActorRefWithCell> _wereIdle = [];
    private bool _coversAll;

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Covers a server for the life of the actor system.</summary>
    public static void CoverServer(ActorSystem system, Address server)
    {
        if (server.HasGlobalScope) Tell(system, new Server(server));
    }

    /// <summary>Covers a client that has just connected, for as long as it has an endpoint.</summary>
    public static void CoverClient(ActorSystem system, Address client)
    {
        if (client.HasGlobalScope) Tell(system, new Client(client));
    }

    /// <summary>Covers every peer, in an actor system that no application shares.</summary>
    public static void CoverAll(ActorSystem system) => Tell(system, new All());

    /// <summary>Lists Akka.Remote's writable endpoints.</summary>
    public static IEnumerable<(Address Peer, ActorRefWithCell Endpoint)> Endpoints(ActorSystem system)
    {
        foreach (var endpoint in Manager(system)?.Children.OfType<ActorRefWithCell>() ?? [])
        {
            var name = endpoint.Path.Name;
            if (!name.StartsWith(EndpointPrefix, StringComparison.Ordinal)) continue;
            var address = WebUtility.UrlDecode(name[EndpointPrefix.Length..name.LastIndexOf('-')]);
            if (ActorPath.TryParseAddress(address, out var peer)) yield return (peer, endpoint);
        }
    }

    /// <summary>True if an endpoint has no writer, and so neither has nor is opening a connection.</summary>
    public static bool IsIdle(ActorRefWithCell endpoint) => !endpoint.Children.Any();

    protected override void PreStart() => Timers.StartSingleTimer(nameof(Sweep), new Sweep(), interval);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Server server:
                _servers.Add(server.Address);
                break;
            case Client client:
                _clients.Add(client.Address);
                break;
            case All:
                _coversAll = true;
                break;
            case Sweep:
                ProbeIdle();
                Timers.StartSingleTimer(nameof(Sweep), message, interval);
                break;
            case Probed probed when IsIdle(probed.Endpoint):
                // The reply reconnects the peer's endpoint too, which plain Akka.Remote does not do by itself.
                if (probed.Listens) _system.Provider.RootGuardianAt(probed.Peer).Tell(new Identify(Name), Self);
                else probed.Endpoint.Stop();
                break;
        }
    }

    private static ActorRefWithCell? Manager(ActorSystem system) =>
        ((ExtendedActorSystem)system).SystemGuardian.GetChild(AkkaLookups.SystemActors.EndpointManager)
            as ActorRefWithCell;

    private static void Tell(ActorSystem system, Input input) =>
        system.WithExtension<Instance, Starter>().Actor.Tell(input, ActorRefs.NoSender);

    private void ProbeIdle()
    {
        var endpoints = Endpoints(_system).ToList();
        _clients.IntersectWith(endpoints.Select(static each => each.Peer));
        HashSet<ActorRefWithCell> idle = [];
        foreach (var (peer, endpoint) in endpoints)
        {
            if (!IsIdle(endpoint) || !(_coversAll || _servers.Contains(peer) || _clients.Contains(peer))) continue;
            idle.Add(endpoint);
            // An endpoint that is in use reconnects by itself before the second sweep.
            if (!_wereIdle.Contains(endpoint)) continue;
            Task.Run(() => ListenerProbe.ListensAsync(_system, peer, interval))
                .PipeTo(Self, success: listens => new Probed(peer, endpoint, listens));
        }
        _wereIdle = idle;
    }

    private abstract record Input : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Server(Address Address) : Input;

    private sealed record Client(Address Address) : Input;

    private sealed record All : Input;

    private sealed record Sweep : Input;

    private sealed record Probed(Address Peer, ActorRefWithCell Endpoint, bool Listens) : Input;

    private sealed record Instance(IActorRef Actor) : IExtension;

    private sealed class Starter : ExtensionIdProvider<Instance>
    {
        public override Instance CreateExtension(ExtendedActorSystem system)
        {
            var requirement = new AkkaInternal(
                "the actor endpointManager",
                "A server or client may be quarantined two days after a broken connection.",
                () => Manager(system) is not null);
            if (system.Provider is not IRemoteActorRefProvider { RemoteSettings: var settings }
                || !requirement.Check(Logging.GetLogger(system, typeof(IdleEndpoints))))
            {
                return new Instance(ActorRefs.Nobody);
            }
            var share = settings.QuarantineSilentSystemTimeout / SweepsPerSilence;
            var interval = share > TimeSpan.Zero && share < LongestInterval ? share : LongestInterval;
            var props = settings.ConfigureDispatcher(Props.Create(() => new IdleEndpoints(interval)));
            return new Instance(system.SystemActorOf(props, Name));
        }
    }
}
