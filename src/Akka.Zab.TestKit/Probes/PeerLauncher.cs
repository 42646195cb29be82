using Akka.Actor;
using Akka.Zab.Protocol;

namespace Akka.Zab.TestKit.Probes;

/// <summary>Starts a real peer in virtual time, with stand-ins for every actor that it talks to.</summary>
/// <param name="system">An actor system with the settings <see cref="InVirtualTime"/>.</param>
internal sealed class PeerLauncher(ActorSystem system)
{
    /// <summary>Runs every actor on the calling thread, and fires timers only when <see cref="Time"/> advances.</summary>
    public const string InVirtualTime = """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.actor.guardian-supervisor-strategy = "Akka.Actor.StoppingSupervisorStrategy"
        akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
        akka.actor.default-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        akka.actor.internal-dispatcher.type = "Akka.TestKit.CallingThreadDispatcherConfigurator, Akka.TestKit"
        """;

    private readonly Random linkIds = new(1);

    public VirtualTime Time { get; } = new(system);

    public PeerSettings Settings { get; set; } = PeerSettings.Default;

    /// <summary>Whether the ensemble can be changed while it runs.</summary>
    public bool Reconfigurable { get; set; }

    /// <summary>The ensemble's secret; empty for none.</summary>
    public string Secret { get; set; } = "";

    /// <summary>The weights of the votes that do not weigh 1, by server.</summary>
    public Dictionary<int, int> Weights { get; } = [];

    /// <summary>The configurations that the peer has reported to its directory as new proposals.</summary>
    public List<Ensemble> Proposed { get; } = [];

    /// <summary>Starts the peer. It asks <paramref name="journal"/> for its history at once.</summary>
    public IActorRef Start(
        int self, IEnumerable<int> voters, IEnumerable<int> observers, Func<int, IActorRef> servers,
        IActorRef journal, IActorRef replica, IActorRef sessions) => system.ActorOf(Peer.Props(new PeerContext
        {
            Self = self,
            Ensemble = new Ensemble(
            [
                .. voters.Select(id => MemberOf(id, MemberRole.Participant)),
                .. observers.Select(id => MemberOf(id, MemberRole.Observer)),
            ]),
            Reconfigurable = Reconfigurable,
            Directory = new Directory(servers, Proposed),
            History = journal,
            Replica = replica,
            Sessions = sessions,
            Settings = Settings,
            Secrets = new ServerSecrets(Secret),
            IsOnlyWriter = static () => true,
            FindMissingDatabase = static () => null,
            Random = linkIds,
            Time = Time.Clock,
        }));

    private Member MemberOf(int id, MemberRole role) => new(id, role)
    {
        Host = Reconfigurable ? $"s{id}" : "",
        Port = Reconfigurable ? 1 : 0,
        ElectionPort = 2,
        Weight = Weights.GetValueOrDefault(id, 1),
    };

    private sealed class Directory(Func<int, IActorRef> servers, List<Ensemble> proposed) : IPeerDirectory
    {
        public ICanTell Peer(int server) => servers(server);

        public void OnProposed(Ensemble before, Ensemble after) => proposed.Add(after);
    }
}
