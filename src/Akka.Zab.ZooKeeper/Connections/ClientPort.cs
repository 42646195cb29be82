using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Sessions;
using Akka.Zab.Tree;
using Akka.Zab.ZooKeeper.Words;
using Microsoft.AspNetCore.Connections;

namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>What the words need of the rest of the server; null while nothing can be told.</summary>
internal delegate Task<ServerSnapshot?> TakeSnapshot(
    FourLetterWord word, IReadOnlyList<ConnectionSnapshot> connections, ConnectionStatistics traffic,
    PortRefusals refused);

/// <summary>The open port: accepts connections and serves them until it is closed.</summary>
internal sealed class ClientPort : IAsyncDisposable
{
    readonly Task<IActorRef> _registry;
    readonly ConnectionLimits _limits;
    readonly PortServices _services;
    readonly HashSet<FourLetterWord> _words;
    readonly TakeSnapshot _takeSnapshot;
    readonly ConnectionTable _connections;
    readonly ILoggingAdapter _log;
    readonly TraceMask _traceMask = new();
    readonly WordPacer _pacer = new();
    readonly Reserve _reserve;
    readonly LimitedLog _refusals;
    readonly List<ClientListener> _listeners = [];
    IPEndPoint? _plain;

    ClientPort(
        PortSettings settings, PortServices services, Task<IActorRef> registry, TakeSnapshot takeSnapshot,
        ILoggingAdapter log)
    {
        _registry = registry;
        _takeSnapshot = takeSnapshot;
        _services = services;
        _log = log;
        _limits = settings.Limits;
        _words = [.. settings.Words];
        _connections = new ConnectionTable(settings.MaxConnectionsPerAddress, settings.MaxConnections);
        _reserve = services.Reserve ?? Reserve.OfThisProcess();
        _refusals = new LimitedLog(log, TimeProvider.System);
        services.Metrics.Watch(_connections, services);
    }

    /// <summary>Where it listens without TLS; with TLS, if that is all there is; port 0 if neither port is open.</summary>
    public IPEndPoint Endpoint => _plain ?? SecureEndpoint ?? new IPEndPoint(IPAddress.None, 0);

    /// <summary>Where it listens with TLS, or null.</summary>
    public IPEndPoint? SecureEndpoint { get; private set; }

    /// <summary>Opens the port.</summary>
    /// <param name="settings">How.</param>
    /// <param name="services">What its connections share.</param>
    /// <param name="registry">The actor that opens sessions; clients that come before it is there wait for it.</param>
    /// <param name="takeSnapshot">What the words tell of.</param>
    /// <param name="log">The log.</param>
    /// <exception cref="IOException">It cannot be opened; the message is one sentence.</exception>
    public static async Task<ClientPort> OpenAsync(
        PortSettings settings, PortServices services, Task<IActorRef> registry, TakeSnapshot takeSnapshot,
        ILoggingAdapter log)
    {
        var port = new ClientPort(settings, services, registry, takeSnapshot, log);
        try
        {
            if (settings.Plain) port._plain = await port.ListenAsync(settings.Host, settings.Port, null).ConfigureAwait(false);
            if (settings.Tls is { } tls)
                port.SecureEndpoint = await port.ListenAsync(tls.Host, tls.Port, tls.Options).ConfigureAwait(false);
            return port;
        }
        catch
        {
            await port.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Closes the port and every connection. The sessions live on until their timeout.</summary>
    public async ValueTask DisposeAsync()
    {
        _connections.AbortAll();
        await Task.WhenAll(_listeners.Select(static listener => listener.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    async Task<IPEndPoint> ListenAsync(string host, int number, TlsOptions? tls)
    {
        try
        {
            var addresses = await ListenAddresses.OfAsync(host).ConfigureAwait(false);
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    var port = await ListenAsync(addresses, number, tls).ConfigureAwait(false);
                    return new IPEndPoint(IPAddress.TryParse(host, out var asked) ? asked : addresses[0], port);
                }
                catch (SocketException e) when (!IsTaken(e)
                    && addresses is [var any] && any.Equals(IPAddress.IPv6Any) && host == IPAddress.Any.ToString())
                {
                    addresses = [IPAddress.Any]; // where IPv6 is off
                }
                catch (SocketException e) when (number == 0 && attempt < 10 && IsTaken(e))
                {
                    // A port that is free at one address is taken at another.
                }
            }
        }
        catch (SocketException e)
        {
            var why = IsTaken(e) ? "it is taken" : e.Message.TrimEnd('.');
            throw new IOException($"The client port {host}:{number} cannot be opened: {why}.", e);
        }
    }

    /// <summary>Listens at all the addresses that this machine has, at the same port.</summary>
    async Task<int> ListenAsync(IPAddress[] addresses, int number, TlsOptions? tls)
    {
        var opened = new List<ClientListener>();
        try
        {
            for (var i = 0; i < addresses.Length; i++)
            {
                var endpoint = new IPEndPoint(addresses[i], opened.Count > 0 ? opened[0].Endpoint.Port : number);
                try
                {
                    opened.Add(new ClientListener(
                        new GuardedListener(endpoint, Admits, OnAcceptFailed) { Handshakes = tls?.Handshakes },
                        tls is null
                            ? context => AdmitAsync(context, remote => ServeAsync(context, context.Transport, remote, null))
                            : context => AdmitAsync(context, remote => ServeSecureAsync(context, remote, tls)),
                        fault => _log.Error(fault, "A client connection was closed after an internal error"),
                        _limits.StallTimeout));
                }
                catch (SocketException e) when (!IsTaken(e) && (opened.Count > 0 || i < addresses.Length - 1))
                {
                    // A name may have addresses that this machine has not, such as one of IPv6 where that is off.
                }
            }
        }
        catch
        {
            foreach (var listener in opened) await listener.DisposeAsync().ConfigureAwait(false);
            throw;
        }
        _listeners.AddRange(opened);
        return opened[0].Endpoint.Port;
    }

    bool Admits(Socket client)
    {
        if (_reserve.Refuses(client) is not { } why) return true;
        _connections.Refuse();
        _refusals.Warn(nameof(Reserve), $"The client {client.RemoteEndPoint} is refused: {why}.");
        return false;
    }

    void OnAcceptFailed(Exception e)
        => _refusals.Warn(
            nameof(OnAcceptFailed), $"The client port failed to accept a connection and will retry: {e.Message}.");

    async Task AdmitAsync(ConnectionContext context, Func<IPEndPoint, Task> serve)
    {
        var remote = ListenAddresses.Plain(context.RemoteEndPoint as IPEndPoint ?? new IPEndPoint(IPAddress.None, 0));
        // A connection counts before its TLS handshake, which costs more than most requests.
        if (!_connections.TryEnter(remote.Address))
        {
            _refusals.Warn(
                nameof(ConnectionTable),
                $"The client {remote} is refused: the limit of connections is reached "
                + "(max-connections-per-address or max-connections of akka.zab.client-port).",
                culprit: $"{remote.Address}");
            return;
        }
        try
        {
            await serve(remote).ConfigureAwait(false);
        }
        finally
        {
            _connections.Leave(remote.Address);
        }
    }

    async Task ServeSecureAsync(ConnectionContext context, IPEndPoint remote, TlsOptions options)
    {
        var timeout = _limits.StallTimeout;
        var handshake = _services.Metrics.BeginHandshake();
        var tls = await TlsTransport.AcceptAsync(context, options, remote.Address.ToString(), timeout).ConfigureAwait(false);
        _services.Metrics.EndHandshake(handshake, timeout, isSecure: tls is not null);
        if (tls is null) return;
        await using (tls.ConfigureAwait(false))
        {
            var subject = tls.ClientCertificate is { } certificate ? SubjectName.Of(certificate.SubjectName) : null;
            await ServeAsync(context, tls, remote, subject).ConfigureAwait(false);
        }
    }

    async Task ServeAsync(ConnectionContext context, IDuplexPipe transport, IPEndPoint remote, string? certificate)
    {
        if (certificate is null) _services.Metrics.ConnectedWithoutCertificate(remote.Address);
        var registry = await _registry.ConfigureAwait(false);
        var connection = new ClientConnection(
            transport, remote.ToString(), registry, _limits, _services,
            command => Answer(command, _services.ViewerOf(remote.ToString(), certificate)), OnFault, certificate)
        {
            IsSecure = transport is TlsTransport,
            OnRefused = why => _refusals.Warn(why, $"The client {remote} {why}.", $"{remote.Address}"),
        };
        _connections.Add(connection);
        try
        {
            await connection.RunAsync(context.ConnectionClosed).ConfigureAwait(false);
        }
        finally
        {
            _connections.Remove(connection);
        }
    }

    // A word that is not on the list is refused before what belongs to it has come.
    Task<string>? Answer(WordCommand command, Viewer viewer) => command.Word switch
    {
        var word when !_words.Contains(word) => Task.FromResult(FourLetterWords.NotInWhitelist(word)),
        FourLetterWord.Ruok or FourLetterWord.Envi => Task.FromResult(WordAnswers.Answer(command.Word, null)),
        FourLetterWord.Gtmk => Task.FromResult(_traceMask.Show()),
        FourLetterWord.Stmk => command.Argument is { } mask ? Task.FromResult(_traceMask.Set(mask)) : null,
        _ => AnswerAsync(command.Word, viewer),
    };

    async Task<string> AnswerAsync(FourLetterWord word, Viewer viewer) =>
        WordAnswers.Answer(word, await DescribeAsync(word).ConfigureAwait(false) is { } server ? server with { Viewer = viewer } : null);

    /// <summary>The answer to a word, whether or not it is answered on the port.</summary>
    public Task<string> AskAsync(WordCommand command) => command switch
    {
        { Word: FourLetterWord.Gtmk } => Task.FromResult(_traceMask.Show()),
        { Word: FourLetterWord.Stmk, Argument: { } mask } => Task.FromResult(_traceMask.Set(mask)),
        _ => AnswerAsync(command.Word, Viewer.Anonymous),
    };

    /// <summary>Sends a part of the clients to other servers. Returns how many.</summary>
    /// <param name="percentage">0 to 100.</param>
    public int Shed(int percentage) => _connections.Shed(percentage);

    /// <summary>What a word tells of, after what it does; null while nothing can be told.</summary>
    public Task<ServerSnapshot?> DescribeAsync(FourLetterWord word) =>
        _pacer.RunAsync(word, _connections.Count, () => GatherAsync(word));

    async Task<ServerSnapshot?> GatherAsync(FourLetterWord word)
    {
        var (connections, traffic) = _connections.Snapshot();
        var refused = new PortRefusals(
            _connections.Refused, Volatile.Read(ref _services.LongRequests), Volatile.Read(ref _services.LongReplies));
        var server = await _takeSnapshot(word, connections, traffic, refused).ConfigureAwait(false);
        if (server is { AnswersWords: true })
        {
            if (word == FourLetterWord.Crst) _connections.ResetConnections();
            if (word == FourLetterWord.Srst) _connections.ResetServer();
        }
        return server;
    }

    void OnFault(ClientConnection connection, Exception fault)
        => _log.Error(
            fault, "The connection of {0}, session 0x{1:x}, was closed after an internal error",
            connection.Remote, connection.SessionId);

    static bool IsTaken(SocketException e) => e.SocketErrorCode == SocketError.AddressAlreadyInUse;
}
