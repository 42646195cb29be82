using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// A transport for Akka.Remote with .NET's sockets, which speaks with Akka.NET's own on the other side:
/// <c>akka.remote.dot-netty.tcp.transport-class = "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"</c>.
/// Whatever a peer does fails one connection, and never more.
/// </summary>
internal sealed class SocketTransport : Akka.Remote.Transport.Transport
{
    /// <summary>How many bytes Akka.Remote adds to a message after it has compared it with the limit, at most.</summary>
    private const int Envelope = 16;

    /// <summary>How long accepting rests after it has failed: what it lacks does not come back at once.</summary>
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(200);

    private static readonly ConditionalWeakTable<ActorSystem, SocketTransport> Running = [];

    private readonly TransportSettings _settings;
    private readonly Tls? _tls;
    private readonly LimitedLog _log;
    private readonly TimeSpan _flushWait;
    // Two associations with one address are equal.
    private readonly ConcurrentDictionary<SocketAssociation, bool> _associations =
        new(ReferenceEqualityComparer.Instance);
    private readonly CancellationTokenSource _stopped = new();
    private Socket? _server;
    private Address? _local;

    /// <summary>Akka.Remote calls this with the section of the transport.</summary>
    /// <exception cref="ConfigurationException">A setting is wrong; the message names it.</exception>
    public SocketTransport(ActorSystem system, Config config)
    {
        System = system;
        Running.AddOrUpdate(system, this);
        Config = config;
        _settings = TransportSettings.Read(config);
        var log = Logging.GetLogger(system, this);
        _log = new LimitedLog(log, TimeProvider.System);
        if (_settings.Tls) _tls = new Tls(TlsSettings.Read(config.GetConfig("ssl"), system.Settings), log);
        _flushWait = system.Settings.Config.GetTimeSpan("akka.remote.flush-wait-on-shutdown", TimeSpan.FromSeconds(2));
        SchemeIdentifier = _settings.Scheme;
        MaximumPayloadBytes = _settings.MaxFrame - Frames.Header - Envelope;
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        if (_tls is not null) await _tls.StartAsync(System.Scheduler).ConfigureAwait(false);
        try
        {
            var addresses = await Sockets.ResolveAsync(_settings.Hostname, _settings, _stopped.Token)
                .ConfigureAwait(false);
            _server = Sockets.Listen(addresses[0], _settings);
        }
        catch (SocketException e)
        {
            throw new RemoteTransportException(
                $"{TransportSettings.Path} cannot listen on {_settings.Hostname}:{_settings.Port}: {e.Message}", e);
        }
        ((ExtendedActorSystem)System).SystemActorOf(AbandonedConnections.Props(remote => ConnectAnew([remote])));
        var port = _settings.PublicPort ?? ((IPEndPoint)_server.LocalEndPoint!).Port;
        _local = new Address(SchemeIdentifier, System.Name, HostOf(_settings.PublicHostname), port);
        var listener = new TaskCompletionSource<IAssociationEventListener>(
            TaskCreationOptions.RunContinuationsAsynchronously);
        _ = AcceptAsync(_server, listener.Task);
        return (_local, listener);
    }

    /// <inheritdoc/>
    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (_local is null || _stopped.IsCancellationRequested)
            throw new InvalidAssociationException("Akka.Remote is not running: it has not started yet, or has stopped.");
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stopped.Token);
        limit.CancelAfter(_settings.Patience);
        try
        {
            var association = Open(remoteAddress, await ConnectAsync(remoteAddress, limit.Token).ConfigureAwait(false));
            association.GivenUp = () => EndCrossed(association);
            return association;
        }
        catch (OperationCanceledException)
        {
            throw new InvalidAssociationException(
                $"{remoteAddress.Host}:{remoteAddress.Port} did not answer within {_settings.Patience.TotalSeconds:0.#} s.");
        }
        catch (Exception e) when (SendQueue.IsLost(e))
        {
            throw new InvalidAssociationException($"{remoteAddress.Host}:{remoteAddress.Port} cannot be connected to: {Reason(e)}.");
        }
    }

    /// <inheritdoc/>
    public override async Task<bool> Shutdown()
    {
        await _stopped.CancelAsync().ConfigureAwait(false);
        _server?.Dispose();
        await Task.WhenAll(_associations.Keys.Select(static association => association.CloseAsync()))
            .ConfigureAwait(false);
        return true;
    }

    private async Task<Connection> ConnectAsync(Address remote, CancellationToken limit)
    {
        var addresses = await Sockets.ResolveAsync(remote.Host, _settings, limit).ConfigureAwait(false);
        var socket = await Sockets.ConnectAsync(
            [.. addresses.Select(ToThisMachine)], remote.Port ?? 0, _settings, limit).ConfigureAwait(false);
        Stream stream = new NetworkStream(socket, ownsSocket: true);
        if (_tls is not null) stream = await _tls.ConnectAsync(stream, remote, limit).ConfigureAwait(false);
        return new Connection(socket, stream);
    }

    private SocketAssociation Open(Address remote, Connection connection)
    {
        var association = new SocketAssociation(_local!, remote, connection, _settings, _flushWait);
        _associations.TryAdd(association, true);
        _ = WatchAsync(association);
        return association;
    }

    private async Task WatchAsync(SocketAssociation association)
    {
        var why = await association.Ended.ConfigureAwait(false);
        _associations.TryRemove(association, out _);
        // That a peer has gone is told by Akka.Remote itself.
        if (why is null or ObjectDisposedException || why.GetBaseException() is SocketException) return;
        var remote = association.RemoteAddress;
        _log.Warn(
            $"{remote.Host} {why.GetType()}",
            $"The connection with {remote.Host}:{remote.Port} was closed: {Reason(why)}.");
    }

    /// <summary>
    /// Ends the connections of an actor system with others, so that Akka.Remote makes new ones. It may write to one connection
    /// and read from another, as <see cref="AbandonedConnections"/> tells; then neither hears the other any more.
    /// </summary>
    /// <param name="system">The actor system, with this transport or with Akka.NET's own.</param>
    /// <param name="others">The addresses of the others.</param>
    public static void ConnectAnew(ActorSystem system, IEnumerable<Address> others)
    {
        if (Running.TryGetValue(system, out var transport)) transport.ConnectAnew(others);
        else AkkasTransport.ConnectAnew(system, others);
    }

    private void ConnectAnew(IEnumerable<Address> others)
    {
        var peers = others.Select(static other => (other.Host, other.Port)).ToHashSet();
        foreach (var association in _associations.Keys)
        {
            var peer = association.Origin?.Address ?? association.RemoteAddress;
            if (peers.Contains((peer.Host, peer.Port))) association.Break();
        }
    }

    /// <summary>
    /// Ends the other connections with the actor system to which Akka.Remote has given up its own. Where both had connected, that
    /// system reads from this one's only, and never goes back to another.
    /// </summary>
    private void EndCrossed(SocketAssociation own)
    {
        if (own.Origin is not { } peer) return;
        foreach (var other in _associations.Keys)
        {
            if (!ReferenceEquals(other, own) && other.Origin == peer) other.Break();
        }
    }

    /// <summary>Accepts connections until remoting stops, whatever is wrong meanwhile.</summary>
    private async Task AcceptAsync(Socket server, Task<IAssociationEventListener> listening)
    {
        var listener = await listening.ConfigureAwait(false);
        var (open, most) = OpenFiles.Count() ?? (0, long.MaxValue);
        var files = OpenFiles.ForConnections(open, most);
        while (!_stopped.IsCancellationRequested)
        {
            try
            {
                var socket = await server.AcceptAsync(_stopped.Token).ConfigureAwait(false);
                // The system gives each new file the lowest number that is free: so many are open at least.
                if (!OperatingSystem.IsWindows() && socket.Handle >= files)
                {
                    socket.Dispose();
                    _log.Warn(
                        "accept files",
                        $"Akka.Remote accepts no connections for now, because the limit of open files is reached: ulimit -n is {most}, "
                        + $"of which {most - files} are for the process itself. It tries again all the time.");
                    continue;
                }
                _ = GreetAsync(socket, listener);
            }
            catch (SocketException e) when (!_stopped.IsCancellationRequested)
            {
                _log.Warn(
                    $"accept {e.SocketErrorCode}",
                    $"Akka.Remote accepts no connections for now, and tries again all the time: {e.Message}.");
                await Task.Delay(AcceptPause).ConfigureAwait(false);
            }
            catch (Exception e) when (SendQueue.IsLost(e))
            {
                return;
            }
        }
    }

    private async Task GreetAsync(Socket socket, IAssociationEventListener listener)
    {
        var peer = "somebody";
        try
        {
            Sockets.SetUp(socket, _settings);
            var from = (IPEndPoint)socket.RemoteEndPoint!;
            peer = HostOf((from.Address.IsIPv4MappedToIPv6 ? from.Address.MapToIPv4() : from.Address).ToString());
            Stream stream = new NetworkStream(socket, ownsSocket: true);
            if (_tls is not null)
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stopped.Token);
                limit.CancelAfter(_settings.Patience);
                stream = await _tls.AcceptAsync(stream, peer, limit.Token).ConfigureAwait(false);
            }
            var remote = new Address(SchemeIdentifier, System.Name, peer, from.Port);
            listener.Notify(new InboundAssociation(Open(remote, new Connection(socket, stream))));
        }
        catch (Exception e) when (SendQueue.IsLost(e))
        {
            socket.Dispose();
            if (e is not SocketException && !_stopped.IsCancellationRequested)
                _log.Warn($"{peer} {e.GetType()}", $"A connection from {peer} was refused: {Reason(e)}.");
        }
    }

    private string Reason(Exception e) => e is OperationCanceledException
        ? $"TLS's handshake was not done within {_settings.Patience.TotalSeconds:0.#} s"
        : e.GetBaseException().Message.TrimEnd('.');

    /// <summary>As addresses have it: an IPv6 address stands in brackets.</summary>
    private static string HostOf(string host) =>
        IPAddress.TryParse(host, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6
            ? $"[{address}]"
            : host;

    /// <summary>Who listens on all addresses may call itself by that; it can be meant on this machine only.</summary>
    private static IPAddress ToThisMachine(IPAddress address) =>
        address.Equals(IPAddress.Any) ? IPAddress.Loopback
        : address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : address;
}
