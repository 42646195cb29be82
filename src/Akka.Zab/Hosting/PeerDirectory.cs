using Akka.Actor;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;

namespace Akka.Zab.Hosting;

/// <summary>
/// The peers of the other servers by their addresses: at first those in the settings, then those of each configuration
/// that the own peer learns of. It alone asks for peers and tells of configurations; who is at an address, anyone may
/// ask.
/// </summary>
internal sealed class PeerDirectory : IPeerDirectory
{
    private readonly ExtendedActorSystem _system;
    private readonly int _self;
    private readonly IReadOnlyList<Address> _join;
    private readonly Dictionary<int, Address> _addresses = [];
    private readonly Dictionary<int, Address> _inSettings = [];
    private readonly Dictionary<int, Address> _inConfiguration = [];
    private readonly Dictionary<int, IActorRef> _peers = [];
    private volatile Dictionary<Address, int> _servers = [];

    public PeerDirectory(ExtendedActorSystem system, ZabSettings settings)
    {
        _system = system;
        _self = settings.ServerId;
        _join = settings.Join;
        Seeds = [.. _join.Select(PeerAt)];
        foreach (var member in settings.Members)
        {
            if (member.Address is not { } address) continue;
            _inSettings[member.Id] = address;
            Put(member.Id, address);
        }
        Publish();
    }

    public IReadOnlyList<ICanTell> Seeds { get; }

    public ICanTell Peer(int server) => _peers.TryGetValue(server, out var peer) ? peer : ActorRefs.Nobody;

    public IEnumerable<ICanTell> Elsewhere =>
        from address in _inSettings.Concat(_inConfiguration)
        where address.Key != _self && !address.Value.Equals(_addresses[address.Key])
        select PeerAt(address.Value);

    public void Update(Ensemble ensemble)
    {
        foreach (var member in ensemble.Members)
        {
            var address = HealthProbeActor.AddressOf(member, _system);
            // What is no news says nothing against where the server was found.
            if (member.Host.Length == 0 || (_inConfiguration.TryGetValue(member.Id, out var known) && known.Equals(address)))
                continue;
            _inConfiguration[member.Id] = address;
            Put(member.Id, address);
        }
        Publish();
    }

    public bool IsReceiving(int server, TimeSpan within) => _addresses.TryGetValue(server, out var address)
        && SocketTransport.Of(_system)?.IsReceiving(address, within) == true;

    public bool HasFound(int server, IActorRef peer)
    {
        var address = peer.Path.Address;
        if (server == _self || !_addresses.TryGetValue(server, out var known) || known.Equals(address)
            || !(Has(_inSettings) || Has(_inConfiguration)))
        {
            return false;
        }
        Put(server, address);
        Publish();
        return true;

        bool Has(Dictionary<int, Address> addresses) =>
            addresses.TryGetValue(server, out var one) && one.Equals(address);
    }

    /// <summary>The peers of the other servers that are known now. Anyone may ask.</summary>
    public IReadOnlyDictionary<Address, ICanTell> Others =>
        _servers.Keys.Union(_join).ToDictionary(static address => address, address => (ICanTell)PeerAt(address));

    /// <summary>The server at an address; null if it is none of the ensemble's others.</summary>
    public int? ServerAt(Address? address) =>
        address is not null && _servers.TryGetValue(address, out var server) ? server : null;

    /// <summary>The ids of the other servers, by their current addresses. Thread-safe.</summary>
    public IReadOnlyDictionary<Address, int> Servers => _servers;

    private void Put(int server, Address address)
    {
        if (server == _self || (_addresses.TryGetValue(server, out var known) && known.Equals(address))) return;
        _addresses[server] = address;
        _peers[server] = PeerAt(address);
    }

    private void Publish()
    {
        var servers = new Dictionary<Address, int>();
        foreach (var (server, address) in _addresses) servers[address] = server;
        _servers = servers;
        GuardedTransport.GuardOf(_system)?.Protect(servers.Keys);
        foreach (var server in servers.Keys.Union(_join)) IdleEndpoints.CoverServer(_system, server);
    }

    // A reference by path, without the incarnation: it holds across restarts of that server.
    private IActorRef PeerAt(Address address) => _system.Provider.ResolveActorRef($"{address}/user/zab/{PublicPaths.Peer}");
}
