using Akka.Zab.Client;
using Akka.Zab.Simulation.RealClients;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.Clients;

/// <summary>The clients of a world.</summary>
internal sealed class ClientSet(World world)
{
    private readonly List<SimulatedClient> all = [];
    private readonly List<RealClient> real = [];
    private readonly HashSet<(int Client, int Server)> blocked = [];
    private readonly List<ClientLink> halfOpen = [];
    private readonly HashSet<int> unplugged = [];
    private long operations;
    private long values;

    public IReadOnlyList<SimulatedClient> All => all;

    /// <summary>The clients that run the real session machine; they are not in <see cref="All"/>.</summary>
    public IReadOnlyList<RealClient> Real => real;

    /// <summary>True if no client waits for a reply, or for the events of a held connection.</summary>
    public bool AreAnswered => all.TrueForAll(static client => client.InFlight == 0 && !client.IsHeld)
        && real.TrueForAll(static client => client.Pending == 0);

    /// <summary>Told of every client that is made.</summary>
    public Action<SimulatedClient>? OnAdded { get; set; }

    /// <summary>True while clients may leave half-open connections behind, which is a fault.</summary>
    public bool LeavesHalfOpen { get; set; }

    /// <summary>The epochs in which a client has asked for a leadership transfer.</summary>
    public HashSet<int> TransferredEpochs { get; } = [];

    private int NextId => all.Count + real.Count + 1;

    /// <summary>Makes a client; it does nothing before it is started.</summary>
    public SimulatedClient Add(int wantedTimeoutMs = 2000, bool administrator = false)
    {
        var client = new SimulatedClient(world, NextId)
        {
            WantedTimeoutMs = wantedTimeoutMs,
            IsAdministrator = administrator,
        };
        all.Add(client);
        OnAdded?.Invoke(client);
        return client;
    }

    /// <summary>Starts a client that runs the real session machine.</summary>
    public void StartReal(ZabClientOptions options) => real.Add(new RealClient(world, NextId, options));

    public long NextOperation() => ++operations;

    /// <summary>A value that nobody has written yet.</summary>
    public long NextValue() => ++values;

    /// <summary>From now on a client cannot connect to a server.</summary>
    public void Block(SimulatedClient client, Server server) => blocked.Add((client.Id, server.Id));

    /// <summary>From now on nothing passes between a server and any client, and neither is notified.</summary>
    public void Unplug(Server server) => unplugged.Add(server.Id);

    public bool IsUnplugged(Server server) => unplugged.Contains(server.Id);

    public void Unblock()
    {
        blocked.Clear();
        unplugged.Clear();
    }

    /// <summary>The id of the client that has this session, if that client may use every server.</summary>
    public int? OwnerThatRoams(long session) =>
        all.Find(client => client.Session == session && client.Tries is null)?.Id
        ?? real.Find(client => client.Host.Session == session)?.Host.Id;

    public bool IsBlocked(SimulatedClient client, Server server) => blocked.Contains((client.Id, server.Id));

    /// <summary>Makes a connection half-open for up to five seconds.</summary>
    public void Strand(ClientLink link)
    {
        link.Strand();
        halfOpen.Add(link);
        world.After(world.Chance.Next(1_000, 5_000_000), () => EndHalfOpen(link));
    }

    /// <summary>Ends a half-open connection; false if it has ended before.</summary>
    public bool EndHalfOpen(ClientLink link)
    {
        if (!halfOpen.Remove(link))
            return false;
        link.EndHalfOpen();
        return true;
    }

    /// <summary>Ends all half-open connections, and allows no more.</summary>
    public void EndHalfOpen()
    {
        LeavesHalfOpen = false;
        halfOpen.ForEach(static link => link.EndHalfOpen());
        halfOpen.Clear();
    }

    /// <summary>A server's process is gone.</summary>
    public void Gone(Server server, bool noticed)
    {
        foreach (var client in all)
            client.ServerIsGone(server, noticed);
        foreach (var link in real.SelectMany(static client => client.Host.Links).Where(link => link.Server == server))
            link.ServerIsGone(noticed);
    }
}
