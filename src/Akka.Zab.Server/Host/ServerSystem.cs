using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Host.ClusterMembership;
using Akka.Zab.ZooKeeper;

namespace Akka.Zab.Server.Host;

/// <summary>
/// One actor system of a server, with the member of the ensemble, the port for ZooKeeper clients and the place in the
/// cluster. When it has ended, the server goes on with another one.
/// </summary>
internal sealed class ServerSystem
{
    const string Tcp = "akka.remote.dot-netty.tcp";

    static readonly TimeSpan _stopTimeout = TimeSpan.FromSeconds(4);

    readonly ActorSystem _system;
    readonly ZooKeeperPort _port;
    readonly Task<string?> _stopped;
    readonly Task _restartRequested;
    readonly HttpPort? _http;

    ServerSystem(ActorSystem system, ZooKeeperPort port, Task<string?> stopped, Task restartRequested, HttpPort? http) =>
        (_system, _port, _stopped, _restartRequested, _http) = (system, port, stopped, restartRequested, http);

    /// <summary>Starts everything.</summary>
    /// <param name="plan">What the server is to be.</param>
    /// <param name="cluster">The configuration of this actor system, and how it is in a cluster.</param>
    /// <param name="knownNodes">Whom the server knows from the cluster.</param>
    /// <param name="tree">The tree that it had last, if that is being read.</param>
    public static async Task<ServerSystem> StartAsync(
        ServerPlan plan, ClusterPlan cluster, KnownNodes knownNodes, EarlyTree? tree = null)
    {
        var figures = plan.Settings.Admin is null ? null : HttpPort.Listen(plan.Settings);
        ActorSystem? system = null;
        try
        {
            system = Create(plan, cluster.Config, tree);
            BackgroundGcThread.Start(system.Scheduler);
            var member = Zab.Get(system);
            var port = ZooKeeperPort.Get(system);
            var actors = await member.Actors.ConfigureAwait(false);
            var restartRequested = cluster.StartMembership(system, actors, knownNodes);
            var http = figures is null ? null : await HttpPort.OpenAsync(system, figures).ConfigureAwait(false);
            return new ServerSystem(system, port, member.WhenStopped, restartRequested, http);
        }
        catch (Exception e)
        {
            tree?.Stop();
            figures?.Dispose();
            if (system is null) throw;
            // The next try needs the ports; who gives up does not wait for long.
            var ended = system.Terminate();
            await (DatabaseLoss.Passes(e) ? ended : Task.WhenAny(ended, Task.Delay(_stopTimeout))).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Where it is reached.</summary>
    public ServerAddresses Addresses => new(
        ((ExtendedActorSystem)_system).Provider.DefaultAddress, $"{_port.Endpoint}", $"{_port.SecureEndpoint}", _http?.Address ?? "");

    /// <summary>
    /// The ports that it has, so that the next one has the same where it may take any.
    /// </summary>
    public Config Ports
    {
        get
        {
            var ports = $"akka.zab.client-port.port = {_port.Endpoint.Port}\n";
            if (_port.SecureEndpoint is { } secure) ports += $"akka.zab.client-port.tls.port = {secure.Port}\n";
            if (Addresses.Akka.Port is { } akka && _system.Settings.Config.GetInt($"{Tcp}.port") == 0) ports += $"{Tcp}.port = {akka}\n";
            if (_http is not null) ports += $"akka.zab.admin.port = {new Uri(_http.Address).Port}\n";
            return ConfigurationFactory.ParseString(ports);
        }
    }

    /// <summary>Completes when it serves clients for the first time.</summary>
    public Task WhenServingAsync(CancellationToken stop) => Zab.Get(_system).WhenServingAsync(stop);

    /// <summary>Completes when it has ended, or is to end so that the server can begin anew.</summary>
    /// <exception cref="RefusedException">The member has failed, which another actor system does not mend.</exception>
    public async Task EndAsync()
    {
        await Task.WhenAny(_stopped, _restartRequested).ConfigureAwait(false);
        if (!_stopped.IsCompleted || await _stopped.ConfigureAwait(false) is not { } failure) return;
        await Task.WhenAny(StopAsync(), Task.Delay(_stopTimeout)).ConfigureAwait(false);
        throw new RefusedException(failure);
    }

    /// <summary>Hands over the lead, lets the clients go, and ends.</summary>
    public async Task StopAsync()
    {
        await Zab.Get(_system).LeaveLeadAsync().ConfigureAwait(false);
        if (_http is not null) await _http.Port.DisposeAsync().ConfigureAwait(false);
        await _port.StopAsync().ConfigureAwait(false);
        await _system.Terminate().ConfigureAwait(false);
    }

    static ActorSystem Create(ServerPlan plan, Config config, EarlyTree? tree)
    {
        RefuseTakenPorts(plan, config);
        try
        {
            var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
            return ActorSystem.Create(plan.SystemName, tree is null ? setup : setup.And(new EarlyTreeSetup(tree)));
        }
        catch (Exception e) when (Refusals.OfPort(e) is { } wrong)
        {
            if (wrong == SocketError.AddressAlreadyInUse) throw TakenRemotingPort(config);
            throw new RefusedException(
                $"{Tcp}.hostname is {config.GetString($"{Tcp}.hostname")}, which is no address of this machine. Set it to 0.0.0.0, and {Tcp}.public-hostname to the name by which other machines reach this one.");
        }
    }

    /// <summary>
    /// Fails if a port is taken, before anything is started: remoting would make much of the log of it, and an actor system
    /// that ends while it starts, too.
    /// </summary>
    static void RefuseTakenPorts(ServerPlan plan, Config config)
    {
        if (plan.HasRemoting && IsTaken(config.GetString($"{Tcp}.hostname"), config.GetInt($"{Tcp}.port")))
            throw TakenRemotingPort(config);
        if (plan.Settings is { ClientPortEnabled: true, ClientHost: var host, ClientPort: var port } && IsTaken(host, port))
            throw new RefusedException($"The client port {host}:{port} cannot be opened: it is taken.");
        if (plan.Settings.TlsPort is { } tls && IsTaken(tls.Host, tls.Port))
            throw new RefusedException($"The client port {tls.Host}:{tls.Port} cannot be opened: it is taken.");
    }

    static RefusedException TakenRemotingPort(Config config) => new(
        $"The port {config.GetString($"{Tcp}.hostname")}:{config.GetInt($"{Tcp}.port")} of {Tcp} is taken.");

    static bool IsTaken(string host, int port)
    {
        if (port <= 0 || !IPAddress.TryParse(host, out var address)) return false;
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(address, port));
            return false;
        }
        catch (SocketException e)
        {
            // Whatever else is wrong with it, who opens it for good will say.
            return e.SocketErrorCode == SocketError.AddressAlreadyInUse;
        }
    }
}
