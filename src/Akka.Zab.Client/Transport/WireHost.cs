using System.Net;

namespace Akka.Zab.Client.Transport;

/// <summary>
/// Hosts a <see cref="SessionMachine"/> that speaks ZooKeeper's protocol, without an actor system or the thread pool. The
/// threads of its connection and the <see cref="TimerThread"/> use the machine under one lock, and never block in it.
/// </summary>
internal sealed class WireHost : ISessionHost, ISessionEnvironment
{
    private readonly Lock _lock = new();
    private readonly ServerRotation _servers;
    private readonly ZabClientOptions _options;
    private readonly Action<bool, string>? _log;
    private readonly SessionMachine _machine;
    private readonly ITimer _timer;
    private readonly Dictionary<string, HostAddresses> _addresses = new(StringComparer.Ordinal);
    private WireConnection? _attempt;
    private volatile WireConnection? _attached;
    private string? _tlsFileProblem;

    /// <param name="servers">The servers, as <c>host:port</c>.</param>
    /// <param name="context">The client.</param>
    /// <param name="log">Receives log entries, and whether each is a warning; must not block.</param>
    public WireHost(ServerRotation servers, ClientContext context, Action<bool, string>? log = null)
    {
        (_servers, _options, _log) = (servers, context.Options, log);
        _machine = new SessionMachine(this, context);
        _timer = ClientThreads.CreateTimer(_options.Time, () => Run(static machine => machine.OnTimer()));
        foreach (var server in servers.All)
        {
            var host = ConnectString.ParseServer(server).Host;
            var addresses = new HostAddresses(host, _options.Shuffle, _options.Resolve);
            // A failover must not wait for a name server, which may have failed with the same machine.
            if (_addresses.TryAdd(server, addresses)) addresses.Prefetch();
        }
    }

    ServerRotation ISessionEnvironment.Servers => _servers;

    int ISessionEnvironment.ServerCount => _servers.Count;

    DnsEndPoint ISessionEnvironment.LastServer => ConnectString.ParseServer(_servers.Last);

    // Without a connection the calls stay in their queue; the machine takes them when it has one, or when the session ends.
    public void Signal() => _attached?.SendCalls();

    public void Run(Action<SessionMachine> action)
    {
        lock (_lock)
        {
            try
            {
                action(_machine);
            }
            catch (Exception e)
            {
                // An exception on one of the client's threads would end the process.
                _machine.Abandon($"The client has failed: {e.Message}");
            }
        }
    }

    /// <summary>Runs an action if no thread, including this one, is using the machine.</summary>
    public bool TryRun(Action<SessionMachine> action)
    {
        if (_lock.IsHeldByCurrentThread || !_lock.TryEnter()) return false;
        try
        {
            Run(action);
            return true;
        }
        finally
        {
            _lock.Exit();
        }
    }

    /// <summary>Offers the machine a connection on which a session was granted. Called within <see cref="Run"/>.</summary>
    public void Offer(SessionGrant grant, WireConnection connection)
    {
        var before = _attached;
        // Set first: a call that is added while the machine attaches must wake the new connection.
        (_attempt, _attached) = (null, connection);
        _machine.OnGranted(grant, connection);
        if (!connection.IsDetached) return;
        _attached = before;
        Signal();
    }

    /// <summary>Warns of an unusable TLS file, once for as long as the problem stays the same.</summary>
    public void ReportTlsFiles(string? problem)
    {
        if (Interlocked.Exchange(ref _tlsFileProblem, problem) == problem || problem is null) return;
        _log?.Invoke(true, problem);
        _options.OnTlsFileProblem?.Invoke(problem);
    }

    void ISessionEnvironment.Ask(Connect connect)
    {
        _attempt?.Detach();
        var server = _servers.Next();
        var race = new AddressRace(_machine.SearchTime, _options.AttemptTimeout);
        _attempt = new WireConnection(
            this, ConnectString.ParseServer(server), _addresses[server], race, connect, _options);
        _attempt.Start();
    }

    void ISessionEnvironment.StopAsking()
    {
        _attempt?.Detach();
        _attempt = null;
    }

    void ISessionEnvironment.WakeAfter(TimeSpan delay) => _timer.Change(delay, Timeout.InfiniteTimeSpan);

    void ISessionEnvironment.Log(bool isWarning, string text) => _log?.Invoke(isWarning, text);

    void ISessionEnvironment.Stop() => _timer.Dispose();
}
