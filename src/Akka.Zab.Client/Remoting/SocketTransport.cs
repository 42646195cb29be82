using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// A transport for Akka.Remote on .NET sockets, wire-compatible with DotNetty: <c>akka.remote.dot-netty.tcp.transport-class =
/// "Akka.Zab.Client.Remoting.SocketTransport, Akka.Zab.Client"</c>. A faulty peer can only make its own connection fail.
/// </summary>
/// <remarks>
/// It ignores DotNetty's thread pools, <c>batching</c>, water marks, <c>log-transport</c> and
/// <c>enable-backwards-compatibility</c>. <c>connection-timeout</c> also limits the TLS handshake, and how long a peer
/// may read nothing. The port is never shared with another process; on Windows, <c>tcp-reuse-addr = on</c> takes it.
/// </remarks>
internal sealed class SocketTransport : Akka.Remote.Transport.Transport
{
    /// <summary>The maximum number of bytes that Akka.Remote adds to a message after it has checked the size.</summary>
    private const int Envelope = 16;

    /// <summary>The pause after a failed accept, whose cause does not go away immediately.</summary>
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(200);

    private static readonly ConditionalWeakTable<ActorSystem, SocketTransport> Running = [];

    private readonly TransportSettings _settings;
    private readonly Tls? _tls;
    private readonly LimitedLog _log;
    private readonly TimeSpan _flushWait;
    // Associations with the same addresses are equal, so they are compared by reference.
    private readonly ConcurrentDictionary<SocketAssociation, bool> _associations =
        new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<(string? Host, int? Port)> _servers = [];
    private readonly CancellationTokenSource _stopped = new();
    private Socket? _server;
    private Address? _local;

    /// <summary>Akka.Remote calls this with the section of the transport.</summary>
    /// <exception cref="ConfigurationException">A setting is wrong; the message names it.</exception>
    public SocketTransport(ActorSystem system, Config config)
    {
        System = system;
        Running.AddOrUpdate(system, this);
        config = TransportSetup.Apply(system, config);
        Config = config;
        _settings = TransportSettings.Read(config);
        var log = Logging.GetLogger(system, this);
        _log = new LimitedLog(log, TimeProvider.System);
        if (_settings.Tls)
            _tls = new Tls(TlsSettings.Read(config.GetConfig("ssl"), system.Settings), log, _settings.PublicHostname);
        _flushWait = system.Settings.Config.GetTimeSpan("akka.remote.flush-wait-on-shutdown", TimeSpan.FromSeconds(2));
        SchemeIdentifier = _settings.Scheme;
        MaximumPayloadBytes = _settings.MaxFrame - Frames.Header - Envelope;
    }

    /// <summary>Null without TLS.</summary>
    public Tls? Tls => _tls;

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        if (_tls is not null) await _tls.StartAsync(System).ConfigureAwait(false);
        try
        {
            var addresses = await Sockets.ResolveAsync(_settings.Hostname, _settings, _stopped.Token)
                .ConfigureAwait(false);
            // "::" includes IPv4, so one settings file also serves machines that have no IPv6.
            var isIPv4Only =
                addresses[0].Equals(IPAddress.IPv6Any) && !Socket.OSSupportsIPv6 && !_settings.EnforceFamily;
            _server = Sockets.Listen(isIPv4Only ? IPAddress.Any : addresses[0], _settings);
        }
        catch (SocketException e)
        {
            throw new RemoteTransportException(
                $"{TransportSettings.Path} cannot listen on {_settings.Hostname}:{_settings.Port}: {e.Message}", e);
        }
        AbandonedConnections.Start((ExtendedActorSystem)System, Logging.GetLogger(System, this), remote => Reset([remote]));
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
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(_stopped.Token);
        timeout.CancelAfter(_settings.ConnectionTimeout);
        try
        {
            var association = Open(remoteAddress, await ConnectAsync(remoteAddress, timeout.Token).ConfigureAwait(false));
            if (Refuses(association.Certificate, remoteAddress) is { } refusal)
            {
                association.Abort();
                throw new AuthenticationException(refusal);
            }
            association.Disassociating = () => AbortCrossed(association);
            return association;
        }
        catch (OperationCanceledException)
        {
            throw new InvalidAssociationException(
                $"{remoteAddress.Host}:{remoteAddress.Port} did not answer within {_settings.ConnectionTimeout.TotalSeconds:0.#} s.");
        }
        catch (Exception e) when (SendQueue.IsLost(e))
        {
            System.EventStream.Publish(new ConnectFailed(remoteAddress, e.GetBaseException()));
            throw new InvalidAssociationException($"Cannot connect to {remoteAddress.Host}:{remoteAddress.Port}: {Reason(e)}.");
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

    /// <summary>Opens a connection, with its TLS handshake, that Akka.Remote does not know of.</summary>
    public async Task<Connection> ConnectAsync(Address remote, CancellationToken timeout)
    {
        var addresses = await Sockets.ResolveAsync(remote.Host, _settings, timeout).ConfigureAwait(false);
        var socket = await Sockets.ConnectAsync(
            [.. addresses.Select(WildcardToLoopback)], remote.Port ?? 0, _settings, timeout).ConfigureAwait(false);
        Stream stream = new NetworkStream(socket, ownsSocket: true);
        if (_tls is null) return new Connection(socket, stream);
        (stream, var certificate) = await _tls.ConnectAsync(stream, remote, timeout).ConfigureAwait(false);
        return new Connection(socket, stream, certificate);
    }

    private SocketAssociation Open(Address remote, Connection connection)
    {
        var association = new SocketAssociation(_local!, remote, connection, _settings, _flushWait)
        {
            RefusesOrigin = origin => Refuses(connection.Certificate, origin?.Address),
        };
        _associations.TryAdd(association, true);
        _ = WatchAsync(association);
        return association;
    }

    private async Task WatchAsync(SocketAssociation association)
    {
        var cause = await association.Ended.ConfigureAwait(false);
        _associations.TryRemove(association, out _);
        // Akka.Remote already logs ordinary disconnects.
        if (cause is null or ObjectDisposedException || cause.GetBaseException() is SocketException) return;
        var remote = association.RemoteAddress;
        _log.Warn(
            $"{remote.Host} {cause.GetType()}",
            $"The connection with {remote.Host}:{remote.Port} was closed: {Reason(cause)}.");
    }

    /// <summary>Returns the transport of an actor system; null if it uses another one.</summary>
    public static SocketTransport? Of(ActorSystem system) => Running.TryGetValue(system, out var transport) ? transport : null;

    /// <summary>
    /// Marks an address as a server's. No connection with an application's certificate may have it, whichever side
    /// dials, and one that is open already is closed.
    /// </summary>
    public void RequireServer(Address server)
    {
        lock (_servers)
        {
            if (_tls is null || !_servers.Add((server.Host, server.Port))) return;
            foreach (var open in _associations.Keys)
            {
                var (dialled, claimed) = (open.RemoteAddress, open.Origin?.Address ?? open.RemoteAddress);
                if ((Refuses(open.Certificate, dialled) ?? Refuses(open.Certificate, claimed)) != null) open.Abort();
            }
        }
    }

    /// <summary>Returns why a peer with this certificate may not have this address; null if it may.</summary>
    private string? Refuses(PeerCertificate? certificate, Address? address)
    {
        if (certificate is not { IsApplication: true }) return null;
        if (address is null) return "it did not begin with a handshake that has a valid address";
        lock (_servers)
        {
            if (!_servers.Contains((address.Host, address.Port))) return null;
        }
        return $"{certificate.Name} is an application's, but {address.Host}:{address.Port} is the address of a server, "
            + "whose certificate needs the extended key usage serverAuth";
    }

    /// <summary>Closes all connections with these actor systems, so that Akka.Remote opens new ones.</summary>
    /// <returns>True if there was any.</returns>
    public bool Reset(IEnumerable<Address> others)
    {
        var peers = others.Select(static other => (other.Host, other.Port)).ToHashSet();
        var open = _associations.Keys.Where(association => peers.Contains(PeerOf(association))).ToList();
        foreach (var association in open) association.Abort();
        return open.Count > 0;
    }

    /// <summary>
    /// True if a long frame from this actor system is arriving: its latest bytes came within this time.
    /// </summary>
    public bool IsReceiving(Address other, TimeSpan within) =>
        _associations.Any(open => open.Key.IsReceiving(within) && PeerOf(open.Key) == (other.Host, other.Port));

    private static (string Host, int? Port) PeerOf(SocketAssociation association)
    {
        var peer = association.Origin?.Address ?? association.RemoteAddress;
        return (peer.Host, peer.Port);
    }

    /// <summary>
    /// Closes the other connections with a peer when Akka.Remote disassociates the outbound one. If both sides had connected,
    /// the peer reads only from that connection and never returns to another.
    /// </summary>
    private void AbortCrossed(SocketAssociation outbound)
    {
        if (outbound.Origin is not { } peer) return;
        foreach (var other in _associations.Keys)
        {
            if (!ReferenceEquals(other, outbound) && other.Origin == peer) other.Abort();
        }
    }

    /// <summary>Accepts connections until remoting stops, and survives all errors.</summary>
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
                // The OS assigns the lowest free descriptor, so its number is a lower bound for the number of open ones.
                if (!OperatingSystem.IsWindows() && socket.Handle >= files)
                {
                    socket.Dispose();
                    _log.Warn(
                        "accept files",
                        $"Akka.Remote accepts no connections for now, because the limit of open files is reached: ulimit -n is {most}, "
                        + $"of which {most - files} are reserved for the process itself. It accepts them again when descriptors are free.");
                    continue;
                }
                _ = OpenInboundAsync(socket, listener);
            }
            catch (SocketException e) when (!_stopped.IsCancellationRequested)
            {
                _log.Warn(
                    $"accept {e.SocketErrorCode}",
                    $"Akka.Remote accepts no connections for now, and keeps retrying: {e.Message}.");
                await Task.Delay(AcceptPause).ConfigureAwait(false);
            }
            catch (Exception e) when (SendQueue.IsLost(e))
            {
                return;
            }
        }
    }

    private async Task OpenInboundAsync(Socket socket, IAssociationEventListener listener)
    {
        var peer = "an unknown address";
        try
        {
            Sockets.SetUp(socket, _settings);
            var from = (IPEndPoint)socket.RemoteEndPoint!;
            peer = HostOf((from.Address.IsIPv4MappedToIPv6 ? from.Address.MapToIPv4() : from.Address).ToString());
            Stream stream = new NetworkStream(socket, ownsSocket: true);
            PeerCertificate? certificate = null;
            if (_tls is not null)
            {
                using var timeout = CancellationTokenSource.CreateLinkedTokenSource(_stopped.Token);
                timeout.CancelAfter(_settings.ConnectionTimeout);
                (stream, certificate) = await _tls.AcceptAsync(stream, peer, timeout.Token).ConfigureAwait(false);
            }
            var remote = new Address(SchemeIdentifier, System.Name, peer, from.Port);
            listener.Notify(new InboundAssociation(Open(remote, new Connection(socket, stream, certificate))));
        }
        catch (Exception e) when (SendQueue.IsLost(e))
        {
            socket.Dispose();
            if (e is not SocketException && !_stopped.IsCancellationRequested)
                _log.Warn($"{peer} {e.GetType()}", $"A connection from {peer} was refused: {Reason(e)}.");
        }
    }

    private string Reason(Exception e) => e is OperationCanceledException
        ? $"the TLS handshake did not complete within {_settings.ConnectionTimeout.TotalSeconds:0.#} s"
        : e.GetBaseException().Message.TrimEnd('.');

    /// <summary>Formats a host for an address, with brackets around an IPv6 literal.</summary>
    public static string HostOf(string host) =>
        IPAddress.TryParse(host, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6
            ? $"[{address}]"
            : host;

    /// <summary>Maps a wildcard address to loopback. A system that listens on all interfaces may use one as its address.</summary>
    private static IPAddress WildcardToLoopback(IPAddress address) =>
        address.Equals(IPAddress.Any) ? IPAddress.Loopback
        : address.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback : address;
}
