using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Checking;
using Akka.Zab.Simulation.Clients;
using Akka.Zab.Simulation.Networks;
using Akka.Zab.Simulation.Runs;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Tree;

namespace Akka.Zab.Simulation.Ensembles;

/// <summary>
/// A world in which each server has a client of its own, and an administrator where one is wanted. The test chooses
/// their requests and the faults.
/// </summary>
internal sealed class ScriptedEnsemble : IDisposable
{
    public static readonly TimeSpan Soon = TimeSpan.FromSeconds(30);

    private readonly Dictionary<int, SimulatedClient> clients = [];
    private readonly Dictionary<int, SimulatedClient> administrators = [];
    private int created;

    public ScriptedEnsemble(WorldOptions options) => World = new World(options);

    /// <summary>The seeds of a theory.</summary>
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, Math.Min(Runs.Seeds.Setting("SIMULATION_SEEDS", 40), 1000))];

    public World World { get; }

    /// <summary>The server that leads; there must be one.</summary>
    public Server Leader => World.Leader ?? throw new SimulationFailedException("there is no leader");

    /// <summary>A world whose members serve. Spare servers are not started.</summary>
    public static ScriptedEnsemble Serving(WorldOptions options)
    {
        var attended = new ScriptedEnsemble(options);
        var members = attended.World.Members.ToArray();
        foreach (var server in members)
            server.Start();
        attended.Until(() => attended.World.Leader is not null && members.All(server => server.Serves));
        return attended;
    }

    public void Until(Func<bool> condition, TimeSpan? within = null) => World.RunUntil(condition, within ?? Soon);

    /// <summary>The client of a server; it connects to no other.</summary>
    public SimulatedClient ClientOf(Server server) => Of(clients, server, administrator: false);

    /// <summary>The client of a server creates a znode. The client must be connected.</summary>
    public Clients.Operation Write(Server through, int bytes = 8)
    {
        var data = new byte[bytes];
        Values.Of(World.Clients.NextValue()).CopyTo(data, 0);
        return ClientOf(through).Send(new Create($"/{++created}", data, Acl.Open));
    }

    /// <summary>Waits until a server's client is connected, and has it create so many znodes.</summary>
    public Clients.Operation[] WriteAtLast(Server through, int count = 1)
    {
        Until(() => ClientOf(through).IsConnected);
        return [.. Enumerable.Range(0, count).Select(_ => Write(through))];
    }

    /// <summary>Waits until these writes have succeeded.</summary>
    public void AwaitDone(params Clients.Operation[] writes) =>
        Until(() => Array.TrueForAll(writes, static write => write.Reply is CreatedReply));

    /// <summary>If a server's client is connected, it writes, or reads what is new.</summary>
    public void AskSomething(Server server)
    {
        if (!ClientOf(server).IsConnected || ClientOf(server).InFlight > 20)
            return;
        if (World.Chance.Next(4) == 0)
            ClientOf(server).Send((OperationKind.SyncedRead, new GetData($"/{World.Chance.Next(1, created + 2)}")));
        else
            Write(server);
    }

    /// <summary>Waits until an administrator is connected to this server, and sends the request.</summary>
    public Clients.Operation Administer(Server through, WriteRequest request)
    {
        Until(() => Of(administrators, through, administrator: true).IsConnected);
        return Of(administrators, through, administrator: true).Send(request);
    }

    /// <summary>Sends the request if an administrator is connected to this server.</summary>
    public void TryToAdminister(Server through, WriteRequest request)
    {
        if (Of(administrators, through, administrator: true) is { IsConnected: true, InFlight: < 3 } administrator)
            administrator.Send(request);
    }

    /// <summary>Reconfigures the ensemble, and retries if the leader is lost or the new servers have not joined yet.</summary>
    public void Change(int[]? joining = null, int[]? leaving = null) => Change(new Reconfigure(
        joining is null ? null : string.Join(',', joining.Select(id => Spec(id, MemberRole.Participant))),
        leaving is null ? null : string.Join(',', leaving), null));

    /// <summary>Gives a member another role.</summary>
    public void Change(Server server, MemberRole role) => Change(new Reconfigure(Spec(server.Id, role), null, null));

    /// <summary>The text of a server in a reconfiguration.</summary>
    public string Spec(int id, MemberRole role) => $"server.{id}={EnsembleText.Spec(World.MemberOf(id, role))}";

    /// <summary>Whether these servers serve, and have delivered everything that any has.</summary>
    public bool HaveCaughtUp(params int[] servers) => World.Leader is not null && Array.TrueForAll(servers, IsLevel);

    /// <summary>True if all members serve and have caught up.</summary>
    public bool MembersHaveCaughtUp() => World.Leader is not null && World.Members.All(server => IsLevel(server.Id));

    /// <summary>Time passes, and no message arrives and no disk writes.</summary>
    public void StandStill(TimeSpan time)
    {
        World.Network.Decide = static _ => Fate.Held;
        foreach (var server in World.Servers)
            server.Disk.Hold();
        World.RunFor(time);
        foreach (var server in World.Servers)
            server.Disk.LetGo();
        World.Network.Release();
    }

    /// <summary>The next message is lost.</summary>
    public void LoseOne() => World.Network.Decide = _ =>
    {
        World.Network.Decide = null;
        return Fate.Lost;
    };

    /// <summary>Stops the faults, and checks that all servers serve, their trees are equal, and all client guarantees held.</summary>
    /// <returns>The tree of all servers.</returns>
    public ZnodeTree AllIsWell()
    {
        World.Network.Heal();
        foreach (var server in World.Servers)
        {
            if (!server.IsUp)
                server.Start();
        }

        Until(() => World.Members.All(static server => server.Serves), TimeSpan.FromMinutes(2));
        var calmSince = World.Now;
        Until(() => World.Clients.All.All(static client => client.InFlight == 0) && MembersHaveCaughtUp());
        var tree = Verdict.OfTrees(World);
        Verdict.OfClients(World, calmSince);
        return tree;
    }

    public void Dispose() => World.Dispose();

    private void Change(Reconfigure change)
    {
        var before = World.Ensembles.Count;
        while (true)
        {
            Until(() => World.Leader is not null);
            var asked = Administer(Leader, change);
            Until(() => asked.IsOver);
            if (asked.Reply is DataReply || World.Ensembles.Count > before)
                return;
            if (asked.Reply is not null)
            {
                Assert.Contains(
                    Assert.IsType<ErrorReply>(asked.Reply).Error,
                    new[] { ZabError.NewConfigNoQuorum, ZabError.ReconfigInProgress });
            }

            World.RunFor(TimeSpan.FromMilliseconds(10));
        }
    }

    private SimulatedClient Of(Dictionary<int, SimulatedClient> all, Server server, bool administrator)
    {
        if (all.TryGetValue(server.Id, out var client))
            return client;
        all[server.Id] = client = World.Clients.Add(administrator: administrator);
        client.Tries = [server];
        client.Start();
        return client;
    }

    private bool IsLevel(int id) =>
        World.Servers[id - 1] is { Serves: true } server && server.Delivered == World.Safety.Last;
}
