using Akka.Actor;
using Akka.TestKit;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;
using Akka.Zab.Tree;
using PeerLauncher = Akka.Zab.TestKit.Probes.PeerLauncher;

namespace Akka.Zab.Tests.Protocol;

/// <summary>
/// One peer among probes: a probe stands for each other server, for the history, the replica and the session
/// registry. Everything runs on the test's thread and in virtual time, so what a test does not do does not happen.
/// </summary>
public abstract class PeerTest : ActorTest
{
    private readonly PeerLauncher launcher;
    private readonly Dictionary<int, TestProbe> servers = [];
    private long durable;

    /// <param name="config">What is different from other tests.</param>
    protected PeerTest(string config = "")
        : base(Configuration.ConfigurationFactory.ParseString(config).WithFallback(PeerLauncher.InVirtualTime))
    {
        Journal = CreateTestProbe("journal");
        Replica = CreateTestProbe("replica");
        Sessions = CreateTestProbe("sessions");
        launcher = new PeerLauncher(Sys) { Settings = ProbeSettings.Peer };
    }

    internal PeerSettings Settings { get => launcher.Settings; set => launcher.Settings = value; }

    /// <summary>Whether the ensemble can be changed while it runs.</summary>
    protected bool Reconfigurable { get => launcher.Reconfigurable; set => launcher.Reconfigurable = value; }

    /// <summary>What the servers prove to each other that they know.</summary>
    protected string EnsembleSecret { get => launcher.Secret; set => launcher.Secret = value; }

    /// <summary>The ensemble that every server's history is of. Where nobody could find another server, it has none.</summary>
    protected long EnsembleId => Reconfigurable && HasEnsembleId ? 7 : 0;

    /// <summary>False for a server that is new, or on which a recovery was forced.</summary>
    protected bool HasEnsembleId { get; set; } = true;

    /// <summary>What votes weigh that do not weigh 1, by server.</summary>
    protected Dictionary<int, int> Weights => launcher.Weights;

    internal List<Ensemble> ProposedEnsembles => launcher.Proposed;

    protected IActorRef Peer { get; private set; } = ActorRefs.Nobody;

    protected TestProbe Journal { get; }

    protected TestProbe Replica { get; }

    protected TestProbe Sessions { get; }

    private protected VirtualTime Time => launcher.Time;

    /// <summary>The epoch that a restore would continue at now.</summary>
    protected int ClockEpoch => EpochClock.At(Time.Clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>The number of the last command that the journal was given.</summary>
    protected long LastCommand { get; private set; }

    protected TestProbe Server(int id) => servers[id];

    /// <summary>Starts server <paramref name="self"/> of three, or of those that are named.</summary>
    internal void Start(
        int self, int currentEpoch = 0, int acceptedEpoch = -1, TxnBatch[]? batches = null, long committed = 0,
        int[]? voters = null, int[]? observers = null, ZnodeTree? tree = null, VoteState vote = VoteState.Held)
    {
        voters ??= [1, 2, 3];
        observers ??= [];
        foreach (var id in voters.Concat(observers).Where(id => id != self))
            servers[id] = CreateTestProbe($"server-{id}");
        Peer = launcher.Start(self, voters, observers, id => servers[id].Ref, Journal, Replica, Sessions);
        Journal.ExpectMsg<OpenHistory>();
        Tell(new Recovered(
            currentEpoch, currentEpoch, tree ?? ZnodeTree.Empty, batches ?? [], committed, vote, EnsembleId) with
        {
            AcceptedEpoch = acceptedEpoch < 0 ? currentEpoch : acceptedEpoch,
        });
        Replica.ExpectMsg<ResetReplica>();
        if (committed != 0)
            Replica.ExpectMsg<CommitBatches>();
        Replica.ExpectMsg<ServingChanged>(changed => Assert.False(changed.Serving));
        Sessions.ExpectMsg<ServingChanged>(changed => Assert.False(changed.Serving));
    }

    protected void Tell(object message) => Peer.Tell(message, ActorRefs.NoSender);

    internal void From(int server, object message) => Peer.Tell(message, servers[server]);

    internal void Vote(int from, Vote vote, long round = 1, ServerRole state = ServerRole.Looking) =>
        From(from, new Notification(from, state, round, vote) { HasFailover = Settings.Failover is not null });

    /// <summary>What the peer told the journal next.</summary>
    internal T Given<T>()
        where T : HistoryCommand
    {
        var command = Journal.ExpectMsg<T>();
        LastCommand = command.Number;
        return command;
    }

    /// <summary>The journal has made durable what it was given, up to this command or all of it.</summary>
    protected void MakeDurable(long upTo = 0)
    {
        durable = Math.Max(durable, upTo == 0 ? LastCommand : upTo);
        Tell(new Durable(durable));
    }

    /// <summary>The next message to a server that is of this kind; those before it are let pass.</summary>
    internal T Next<T>(int server) => (T)Server(server).FishForMessage(message => message is T);

    /// <summary>What a server was told since it was last asked.</summary>
    internal List<object> Told(int server)
    {
        var told = new List<object>();
        while (Server(server).HasMessages)
            told.Add(Server(server).ReceiveOne(TimeSpan.Zero)!);
        return told;
    }

    internal void ExpectNothing(params TestProbe[] probes)
    {
        foreach (var probe in probes)
            Assert.False(probe.HasMessages, probe.HasMessages ? $"{probe.ReceiveOne(TimeSpan.Zero)}" : "");
    }

    internal PeerStatus Status()
    {
        Peer.Tell(new GetPeerStatus(), TestActor);
        return ExpectMsg<PeerStatus>();
    }

    internal void AssertLooking() => Assert.Equal(ServerRole.Looking, Status().Role);
}
