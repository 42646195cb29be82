using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Protocol;
using Akka.Zab.Sessions;
using Akka.Zab.Simulation.Disks;
using Akka.Zab.Simulation.Exploration;
using Akka.Zab.Simulation.Invariants;
using Akka.Zab.Simulation.Worlds;
using Akka.Zab.Testing;
using Akka.Zab.Tree;
using Microsoft.Extensions.Time.Testing;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>
/// An ensemble in which nothing moves by itself: real peers, histories, replicas and sessions on one thread, in virtual
/// time. A message waits on the network until it is delivered or lost, a write waits until the disk is told to make it
/// durable, and no time passes unless it is told to. So a test can set up exactly the schedule that it is about.
/// Whatever the schedule, <see cref="Safety"/> checks the invariants.
/// </summary>
internal sealed partial class Stage : IDisposable
{
    private static readonly TimeSpan Instant = TimeSpan.FromMilliseconds(10);

    // After a deviation the awaited event may never come, and the script goes on without it.
    private static readonly TimeSpan DeviatedTimeout = TimeSpan.FromSeconds(3);

    private readonly StageSystem system = StageSystem.Take();
    private readonly HashSet<(int From, int To)> late = [];
    private readonly SortedDictionary<(int From, int To), Queue<object>> network = [];
    private readonly Dictionary<(int From, int To, int Life), IActorRef> ports = [];
    private readonly HashSet<(int From, int To)> cut = [];
    private readonly HashSet<int> stalled = [];
    private readonly Ensemble ensemble;
    private readonly StageOptions options;
    private readonly IActorRef asker;
    private readonly FakeTimeProvider time = new(DateTimeOffset.UnixEpoch);
    private object? answer;
    private string? violation;
    private bool isSettling;

    /// <param name="voters">How many servers vote: 1 to this.</param>
    /// <param name="observers">How many do not: the next numbers.</param>
    /// <param name="settings">The settings of every peer.</param>
    public Stage(int voters = 3, int observers = 0, PeerSettings? settings = null)
        : this(new() { Voters = voters, Observers = observers, Settings = settings ?? WorldOptions.Shipped })
    {
    }

    public Stage(StageOptions options)
    {
        this.options = options;
        ensemble = options.Ensemble;
        Safety = new Safety(ensemble, () => Servers!, what => violation ??= what);
        Safety.OnFirstDelivery += (_, _, txns) =>
        {
            foreach (var txn in txns)
                AllCommitted[txn.Header.Zxid] = txn;
        };

        // A persistence id names its server: zab-1, zab-1-snapshot-2.
        DiskPlugin.Attach(
            system.Actors, (name, request, sender) => Disk(int.Parse(name.Split('-')[1])).Receive(request, sender));
        Servers = [.. Enumerable.Range(1, ensemble.Members.Count + options.Spares)
            .Select(id => new StageServer(this, id))];
        foreach (var from in Servers)
        {
            foreach (var to in Servers)
                network[(from.Id, to.Id)] = new Queue<object>();
        }

        // Wiped, they are servers that are new, or have lost what they had.
        foreach (var member in ensemble.Members)
            Disk(member.Id).Put(new VoteChanged(VoteState.Held, options.Reconfigurable ? 1 : 0));

        asker = system.Ref("asker", message => answer = message);
        if (options.IsTraced)
            system.Start(ActorMaker.Props(() => new StageLog(this)));
    }

    public StageSystem System => system;

    public Safety Safety { get; }

    public bool HasBackups => options.HasBackups;

    public Deviations Deviations { get; } = new();

    public SlowLinks SlowLinks => field ??= new SlowLinks(time);

    public StageServer[] Servers { get; }

    public Dictionary<string, StageClient> Clients { get; } = [];

    public StageServer? Leader => Array.Find(Servers, server => server.Leads);

    /// <summary>The ensemble according to a server's committed tree.</summary>
    public Ensemble EnsembleAt(StageServer server) => Membership.Recorded(server.Tree) ?? ensemble;

    public StageServer Server(int id) => Servers[id - 1];

    public StageDisk Disk(int id) => Server(id).Disk;

    public PeerStatus Status(int id) => Server(id).Ask()!;

    /// <summary>What waits on the network from one server to another.</summary>
    public IReadOnlyCollection<object> Waiting(int from, int to) => network[(from, to)];

    /// <summary>
    /// Before it starts for the first time, a server has these epochs and, a batch for each, these transactions; those
    /// up to the snapshot are in that, and not in the journal any more.
    /// </summary>
    public void Give(
        int server, int accepted, int current, string[] history, string committed = "0.0", string snapshot = "0.0")
    {
        Safety.Loss.Given(history, ScriptText.Zxid(committed));
        var disk = Disk(server);
        var snapshotZxid = ScriptText.Zxid(snapshot);
        var edit = ZnodeTree.Empty.Edit();
        var rows = new List<HistoryEvent>();
        for (var i = 0; i < history.Length; i++)
        {
            var txn = new LoggedTxn(
                new TxnHeader(ScriptText.Zxid(history[i].TrimEnd('\'')), 0, 0, 0),
                new CreateTxn($"/{history[i]}", new byte[options.ValueBytes], Acl.Open, 0, i + 1));
            if (txn.Header.Zxid <= snapshotZxid)
            {
                edit.Apply(txn);
                continue;
            }

            var encoder = new BatchEncoder();
            encoder.Add(txn);
            var batch = encoder.Finish();
            rows.Add(BatchAppended.Of(batch, ScriptText.Zxid(committed)));
        }

        disk.Put(new EpochAccepted(accepted));
        if (snapshotZxid != 0)
            disk.PutSnapshot($"zab-{server}", edit.Commit(), accepted, current);
        disk.Put([.. rows]);
        disk.Put(new EpochEstablished(current));
    }

    /// <summary>Accepts the loss of what a server lacks, as an operator does with <c>zab begin</c>.</summary>
    public void ForcesRecovery(int id) =>
        Safety.Loss.ForcesRecovery(AllCommitted.Keys, Server(id).Stored.History.Holds);

    /// <summary>Changes the disk of a server that is down as a command does, but keeps its transactions.</summary>
    public void Force(int id, RecoveryCommand command)
    {
        Disk(id).Put(new EpochAccepted(command.Epoch), new VoteChanged(VoteState.Begins, 0));
        Server(id).Stored.Marks.Command = command;
        ForcesRecovery(id);
    }

    public StageClient Client(string name) =>
        Clients.TryGetValue(name, out var client) ? client : Clients[name] = new StageClient(this, name);

    public void Start(params int[] ids)
    {
        foreach (var id in ids)
            Server(id).IsUp = true;
        foreach (var id in ids)
            Step($"{id} starts", Server(id), server => server.Start());
    }

    /// <summary>Starts a server without the list of members. Nothing reaches it.</summary>
    public void StartAlone(int id)
    {
        Safety.Loss.HasStray = true;
        Step($"{id} starts alone", Server(id), server => server.Start(isAlone: true));
    }

    /// <summary>The process is gone; what it had sent may arrive still. Nobody notices but by its silence.</summary>
    public void Crash(int id) => Step($"{id} crashes", Server(id), server =>
    {
        server.Crash();
        Forget(id);
    });

    /// <summary>The process ends in good order: a leader hands over first, if a follower can take the lead at once.</summary>
    public void Stop(int id) => Step($"{id} stops", Server(id), server =>
    {
        Ask<LeadIsLeft>(server.PeerRef, new LeaveLead());
        server.Stop();
        Forget(id);
    });

    /// <summary>A server notices that its connection to another is gone.</summary>
    public void Unreachable(int at, int other) => Step(
        $"{at} has lost its connection to {other}", Server(at),
        server => server.PeerRef.Tell(new ServerUnreachable(other), ActorRefs.NoSender));

    /// <summary>From now on nothing gets from one to the other, nor what is on its way.</summary>
    public void Cut(int from, int to)
    {
        cut.Add((from, to));
        network[(from, to)].Clear();
    }

    public void Heal()
    {
        cut.Clear();
        SlowLinks.Clear();
    }

    /// <summary>The oldest message from one to the other arrives.</summary>
    public object Deliver(int from, int to)
    {
        var message = Oldest(from, to);
        if (late.Contains((from, to)))
            throw new ImpossibleStepException($"the messages from {from} to {to} are late");
        if (Deviations.Takes($"lose {from} -> {to}"))
        {
            Note($"DEVIATION: {from} -> {to}  lost: {Text(message)}", notable: true);
            return network[(from, to)].Dequeue();
        }

        if (CanBeOvertaken(from, to) && Deviations.Takes($"hold {from} -> {to}"))
        {
            Note($"DEVIATION: {from} -> {to}  late: {Text(message)}", notable: true);
            late.Add((from, to));
            return message;
        }

        network[(from, to)].Dequeue();
        Step($"{from} -> {to}  {Text(message)}", Server(to), server =>
        {
            if (server.IsUp)
                server.PeerRef.Tell(message, Port(server, from));
        });
        return message;
    }

    /// <summary>Everything up to and including the next message of a kind arrives.</summary>
    public T Deliver<T>(int from, int to)
    {
        while (true)
        {
            if (Deliver(from, to) is T found)
                return found;
        }
    }

    /// <summary>Everything before the next message of a kind arrives; that one is the next.</summary>
    public T DeliverBefore<T>(int from, int to)
    {
        while (network[(from, to)].TryPeek(out var next))
        {
            if (next is T found)
                return found;
            Deliver(from, to);
        }

        throw new InvalidOperationException($"no {typeof(T).Name} is on its way from {from} to {to}");
    }

    /// <summary>Everything up to and including the next message whose text begins like this arrives.</summary>
    public void DeliverUntil(int from, int to, string what)
    {
        while (!ScriptText.Of(Deliver(from, to)).StartsWith(what, StringComparison.Ordinal))
        {
        }
    }

    public bool DeliverAll(int from, int to)
    {
        var some = false;
        for (; network[(from, to)].Count > 0; some = true)
            Deliver(from, to);
        return some;
    }

    /// <summary>The oldest message from one to the other is lost, and nobody is told.</summary>
    public void Lose(int from, int to) => Note($"{from} -> {to}  lost: {Text(TakeOldest(from, to))}");

    /// <summary>Everything from one to the other is lost, and nobody is told.</summary>
    public void LoseAll(int from, int to)
    {
        while (network[(from, to)].Count > 0)
            Lose(from, to);
    }

    /// <summary>The oldest message from one to the other is overtaken by all that are on their way.</summary>
    public void Delay(int from, int to) => network[(from, to)].Enqueue(TakeOldest(from, to));

    /// <summary>The oldest message from one to the other will arrive twice.</summary>
    public void Duplicate(int from, int to)
    {
        var messages = network[(from, to)].Prepend(Oldest(from, to)).ToArray();
        network[(from, to)].Clear();
        foreach (var message in messages)
            network[(from, to)].Enqueue(message);
    }

    /// <summary>The oldest write of a server becomes durable.</summary>
    /// <param name="id">The server.</param>
    /// <param name="heard">Whether it learns of it; if not, it is to crash before.</param>
    public void Flush(int id, bool heard = true)
    {
        if (Disk(id).Pending == 0)
            throw new ImpossibleStepException($"the disk of {id} has nothing to write");
        Server(id).HasActed = true;
        Step("", Server(id), server =>
        {
            var at = trace.Count;
            var text = Disk(id).Flush(heard);
            trace.Insert(at, ($"disk {id}: {text}{(heard ? "" : ", and the server does not know")}", false));
        });
    }

    /// <summary>From now on a disk writes only what it is told to one by one; or no longer so.</summary>
    public void Stall(int id, bool isStalled)
    {
        if (isStalled)
            stalled.Add(id);
        else
            stalled.Remove(id);
    }

    /// <summary>Everything arrives and becomes durable, until there is nothing left to do but to wait.</summary>
    public void Settle()
    {
        isSettling = true;
        for (var rounds = 0; Round(static () => false); rounds++)
            Assert.True(rounds < 10_000, "messages without end");
        isSettling = false;
    }

    /// <summary>
    /// Everything arrives and becomes durable, and time passes, until a message that begins like this is on its way.
    /// </summary>
    public void RunUntilSent(int from, int to, string what) => RunUntil(
        () => network[(from, to)].Any(message => ScriptText.Of(message).StartsWith(what, StringComparison.Ordinal)));

    /// <summary>The same, until a disk is to write something that begins like this.</summary>
    public void RunUntilJournalled(int id, string what) => RunUntil(() => Disk(id).IsGiven(what));

    /// <summary>Time passes while messages and disks stand still.</summary>
    public void Wait(TimeSpan time) => Advance(time, settling: false);

    /// <summary>Time passes, and everything arrives and becomes durable at once.</summary>
    public void Run(TimeSpan time) => Advance(time, settling: true);

    /// <summary>Time passes until something is the case.</summary>
    public void Until(Func<bool> condition, int seconds = 60)
    {
        Settle();
        for (var i = 0; !condition(); i++)
        {
            Assert.True(i < seconds * 100, "it did not come to that");
            Run(Instant);
        }
    }

    public void Dispose()
    {
        foreach (var server in Servers)
            server.IsUp = false;
        system.Dispose();
        GC.SuppressFinalize(this);
    }

    internal Props History(int id, IActorRef replica, JournalStores stores)
    {
        var own = HistorySettings.Default with { KeepSnapshots = options.KeepSnapshots, KeepJournalBytes = 0 };
        return TestServices.History(own with { PersistenceId = HistorySettings.NameOf(id) }, replica, time, stores);
    }

    internal Props Sessions(int id, IActorRef replica) => SessionRegistry.Props(
        new(id, (int)options.Settings.Tick.TotalMilliseconds, 2000, 40_000) { SkipAcl = true, HoldMs = options.HoldMs },
        TestServices.Sessions(time, new Random(id + (1000 * (Server(id).Life - 1)))), replica);

    internal PeerContext Context(StageServer server, IActorRef history, IActorRef replica, IActorRef sessions) => new()
    {
        Self = server.Id,
        Ensemble = server.Configured(ensemble),
        Reconfigurable = options.Reconfigurable && !server.IsAlone,
        Directory = new StageDirectory(this, server),
        History = history,
        Replica = replica,
        Sessions = sessions,
        DataFolder = $"/data/{server.Id}",
        Settings = options.Settings with
        {
            HoldsConnections = options.HoldMs > 0,
            SingleServerWait = server.SingleServerWait,
            IsSingleServerWaitAuto = true,
        },
        IsOnlyWriter = static () => true,
        FindMissingDatabase = static () => null,
        Random = new Random((server.Id * 1000) + server.Life),
        Time = time,
    };

    internal T? Ask<T>(IActorRef actor, object question)
        where T : class
    {
        answer = null;
        actor.Tell(question, asker);
        return (T?)answer;
    }

    private void RunUntil(Func<bool> reached)
    {
        var start = time.GetTimestamp();
        for (var steps = 0; !reached(); steps++)
        {
            if (steps >= 10_000 || (Deviations.HasDeviated && time.GetElapsedTime(start) > DeviatedTimeout))
                throw new ImpossibleStepException("it did not come to that");
            if (!Round(reached))
                Tick(Instant);
        }

        // An earlier crash could have changed where this step ends, so a crash here is a new case.
        foreach (var server in Servers)
            server.HasActed = true;
        OfferCrashes();
    }

    private object Oldest(int from, int to) => network[(from, to)].TryPeek(out var message)
        ? message : throw new ImpossibleStepException($"nothing is in flight from {from} to {to}");

    private object TakeOldest(int from, int to)
    {
        Oldest(from, to);
        return network[(from, to)].Dequeue();
    }

    private bool CanFlush(StageServer server) =>
        server.IsUp && !stalled.Contains(server.Id) && Disk(server.Id).Pending > 0;

    /// <summary>False if a message would be the next thing to happen even if it were held.</summary>
    private bool CanBeOvertaken(int from, int to) => !isSettling || Array.Exists(Servers, CanFlush)
        || network.Any(channel => channel.Value.Count > 0 && channel.Key != (from, to));

    /// <summary>A crash erases memory, so all crashes between two visible actions of a server are equivalent.</summary>
    private void OfferCrashes()
    {
        foreach (var server in Servers)
        {
            if (!server.HasActed || !server.IsUp)
                continue;
            server.HasActed = false;
            if (Deviations.Takes($"crash {server.Id}"))
            {
                Note($"DEVIATION: {server.Id} crashes", notable: true);
                server.Crash();
                Forget(server.Id);
            }
        }
    }

    /// <summary>A message on each way arrives, and each disk makes one write durable.</summary>
    /// <returns>Whether there was anything to do.</returns>
    private bool Round(Func<bool> reached)
    {
        var some = false;
        foreach (var (channel, messages) in network)
        {
            if (reached())
                return true;
            if (messages.Count > 0 && !late.Contains(channel) && !SlowLinks.IsBusy(channel, messages))
            {
                Deliver(channel.From, channel.To);
                some = true;
            }
        }

        foreach (var server in Servers)
        {
            if (reached())
                return true;
            if (CanFlush(server))
            {
                Flush(server.Id);
                some = true;
            }
        }

        if (some || late.Count == 0)
            return some;
        late.Clear();
        return true;
    }

    /// <summary>Advances the servers' clock, then fires the actors' timers that are due; true if any were.</summary>
    private bool Tick(TimeSpan by)
    {
        time.Advance(by);
        if (!system.Scheduler.Advance(by))
            return false;
        Look();
        return true;
    }

    private void Advance(TimeSpan time, bool settling)
    {
        if (settling)
            Settle();
        for (var passed = TimeSpan.Zero; passed < time; passed += Instant)
        {
            if (Tick(time - passed < Instant ? time - passed : Instant) && settling)
                Settle();
        }
    }

    private void Forget(int id)
    {
        foreach (var other in Servers)
            network[(other.Id, id)].Clear();
    }

    private IActorRef Port(StageServer from, int to)
    {
        var key = (from.Id, to, from.Life);
        if (!ports.TryGetValue(key, out var port))
        {
            ports[key] = port = system.Ref(
                $"port-{from.Id}-{from.Life}-{to}", message => Send(from, key.Life, to, message));
        }

        return port;
    }

    private void Send(StageServer from, int life, int to, object message)
    {
        if (from.Life != life || !from.IsUp)
            return;
        var lost = cut.Contains((from.Id, to)) || !Server(to).IsUp || Server(to).IsAlone;
        Note($"{from.Id} sends {to}: {Text(message)}{(lost ? " (does not arrive)" : "")}");
        if (lost)
            return;
        from.HasActed = true;
        network[(from.Id, to)].Enqueue(options.Mutation(message));
    }

    private sealed class StageDirectory(Stage stage, StageServer from) : IPeerDirectory
    {
        public IReadOnlyList<ICanTell> Seeds =>
            stage.ensemble.Has(from.Id) || from.LacksJoin ? [] : [stage.Port(from, 1)];

        public ICanTell Peer(int server) => stage.Port(from, server);

        public bool IsReceiving(int server, TimeSpan within) =>
            stage.SlowLinks.IsBusy((server, from.Id), stage.network[(server, from.Id)]);
    }
}
