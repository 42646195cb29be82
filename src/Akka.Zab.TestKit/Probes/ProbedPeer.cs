using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit;
using Akka.Zab.Client;
using Akka.Zab.Protocol;

namespace Akka.Zab.TestKit.Probes;

/// <summary>
/// One real ZAB peer, with a <see cref="ServerProbe"/> for each other server. It has its own actor system, which runs on the
/// calling thread in virtual time: every call returns when the peer is idle again, and timers fire only in
/// <see cref="Advance"/>. Use it from one thread at a time; separate instances are independent.
/// </summary>
/// <remarks>
/// Probes speak protocol version 4, so new messages never appear in existing tests. They hide link ids, sequence
/// numbers and flow control.
/// <para>
/// Unlike a server with default settings, the peer proposes single transactions, with up to 64 in flight. As a follower
/// it commits only on <c>Commit</c>, and leaves a silent leader only after <c>SyncTimeout</c>. Pending writes fail with
/// <c>ConnectionLoss</c> when the leader is lost. Refused writes get no zxid. Tree digests and the change history are
/// off.
/// </para>
/// </remarks>
public sealed class ProbedPeer : IDisposable
{
    private static readonly TimeSpan TimeStep = TimeSpan.FromMilliseconds(10), MaxAdvance = TimeSpan.FromHours(1);

    private static readonly Config SystemConfig = ConfigurationFactory.ParseString("""
        akka.loggers = []
        akka.loglevel = INFO
        akka.log-dead-letters = off
        akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
        akka.test.expect-no-message-default = 0s
        """).WithFallback(PeerLauncher.InVirtualTime).WithFallback(TestKitBase.DefaultConfig);

    private readonly ProbedPeerOptions options;
    private readonly ActorSystem system;
    private readonly PeerLauncher launcher;
    private readonly PeerDriver driver;
    private readonly ProbeReplica replica;
    private readonly SortedDictionary<int, Neighbour> neighbours = [];

    private ProbedPeer(ProbedPeerOptions options)
    {
        this.options = options;
        system = ActorSystem.Create("probes", SystemConfig);
        // One transaction per batch keeps batching out of the messages that tests see.
        launcher = new PeerLauncher(system) { Settings = PeerSettings.Default with { MaxBatchBytes = 1, MaxOutstandingBatches = 64 } };
        driver = new PeerDriver(system, options.Id, Receive);
        var transactions = new Transactions();
        Journal = new ProbeJournal(options, driver);
        replica = new ProbeReplica(driver, transactions);
        Client = new TestProbe(system, driver.Transcript, "client");
        foreach (var id in options.Servers.Where(id => id != options.Id))
        {
            var role = options.Voters.Contains(id) ? MemberRole.Participant : MemberRole.Observer;
            neighbours[id] = new Neighbour(system, id, role, driver, transactions, Journal);
        }

        driver.Run(Launch);
    }

    /// <summary>The peer's server id.</summary>
    public int Id => options.Id;

    /// <summary>
    /// The peer's address, and the sender of all that probes receive. It takes <see cref="PeerMessage"/>s from a
    /// <see cref="ServerProbe"/>, and reads and writes from any other sender. For anything else <c>Tell</c> throws
    /// <see cref="ProbeException"/>.
    /// </summary>
    public IActorRef Ref => driver.Ref;

    /// <summary>
    /// A probe that plays a client of the peer. A write is answered when the peer has committed or refused it, a read at once from
    /// the committed tree. While the peer does not serve, the answer is <see cref="ZabError.ConnectionLoss"/>. The client has no
    /// session, so it has no watches or ephemeral znodes.
    /// </summary>
    public TestProbe Client { get; }

    /// <summary>The peer's journal.</summary>
    public ProbeJournal Journal { get; }

    /// <summary>Whether the peer is looking for a leader, following, leading or observing.</summary>
    public ServerRole Role => driver.Status.Role;

    /// <summary>The id of the peer's leader, which may be its own; 0 while it is looking.</summary>
    public int Leader => driver.Status.Leader;

    /// <summary>The epoch that the peer leads or follows; until that is known, the epoch of its history.</summary>
    public int Epoch => driver.Status.Epoch;

    /// <summary>True once synchronisation is complete, until the peer looks for a leader again.</summary>
    public bool IsServing => driver.Status.Serving;

    /// <summary>The last transaction in the peer's history, whether it is durable or not.</summary>
    public Zxid LastZxid => Zxid.Of(driver.Status.LastProposed);

    /// <summary>The last transaction that the peer knows to be committed.</summary>
    public Zxid LastCommitted => Zxid.Of(driver.Status.LastCommitted);

    /// <summary>The peer's <c>tick-time</c>. Twice per tick a leader sends pings, and both sides check their timeouts.</summary>
    public TimeSpan Tick => launcher.Settings.Tick;

    /// <summary>How long discovery and synchronisation may make no progress: <c>init-limit</c> ticks.</summary>
    public TimeSpan InitTimeout => launcher.Settings.InitTimeout;

    /// <summary>How long a leader or a follower may be silent: <c>sync-limit</c> ticks.</summary>
    public TimeSpan SyncTimeout => launcher.Settings.SyncTimeout;

    /// <summary>Starts a peer. When this returns, it is looking for a leader and has sent every voter its first vote.</summary>
    /// <param name="options">The ensemble and the peer's history. The default is server 1 of three, with an empty history.</param>
    /// <exception cref="ArgumentException">An option is invalid; the message names it.</exception>
    public static ProbedPeer Start(ProbedPeerOptions? options = null)
    {
        options ??= new ProbedPeerOptions();
        if (options.FindError() is { } error)
            throw new ArgumentException(error, nameof(options));

        MessageLine.ShowsData = true;
        // Creating a TestProbe replaces the synchronization context, which belongs to the caller's test framework.
        var context = SynchronizationContext.Current;
        try
        {
            return new ProbedPeer(options with { Voters = [.. options.Voters], Observers = [.. options.Observers] });
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    /// <summary>Returns the probe that plays a server.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The id is the peer's own, or is not in the ensemble.</exception>
    public ServerProbe Server(int id) => neighbours.TryGetValue(id, out var neighbour)
        ? neighbour.Probe
        : throw new ArgumentOutOfRangeException(
            nameof(id), id, $"The peer is server {Id}, and probes play the servers {string.Join(", ", neighbours.Keys)}.");

    /// <summary>Asserts the peer's role.</summary>
    /// <exception cref="ProbeException">The peer has another role, or has stopped.</exception>
    public void ExpectRole(ServerRole role)
    {
        if (Role != role)
            throw driver.Transcript.Failure($"Expected the peer to be {role}, but it is {Role}.");
    }

    /// <summary>Advances virtual time, and fires the timers that become due in order, with a resolution of 10 ms.</summary>
    /// <param name="duration">From zero to one hour.</param>
    /// <exception cref="ArgumentOutOfRangeException">The duration is outside that range.</exception>
    /// <exception cref="ProbeException">The peer has stopped.</exception>
    public void Advance(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, MaxAdvance);
        driver.Transcript.Add($"time advances by {duration}");
        // The test scheduler fires a periodic timer only once per call.
        for (var left = duration; left > TimeSpan.Zero; left -= TimeStep)
            driver.Run(() => launcher.Time.Advance(left < TimeStep ? left : TimeStep));
    }

    /// <summary>
    /// Crashes the peer and starts it from its journal. Writes that a paused journal holds back are lost, and it stays
    /// paused.
    /// </summary>
    /// <exception cref="ProbeException">The peer has stopped.</exception>
    public void Restart() => driver.Run(() =>
    {
        driver.Transcript.Add("the peer restarts");
        var crashed = driver.Peer;
        driver.Peer = null;
        system.Stop(crashed);
        Launch();
    });

    /// <summary>Stops the peer, its probes and their actor system.</summary>
    public void Dispose()
    {
        (driver.Peer, driver.IsDisposed) = (null, true);
        _ = system.Terminate();
    }

    private void Launch()
    {
        driver.Peer = launcher.Start(
            Id, options.Voters, options.Observers, id => neighbours.GetValueOrDefault(id)?.Ref ?? ActorRefs.Nobody,
            new CallbackRef(system, "journal", (message, _) => Journal.Receive(message)),
            new CallbackRef(system, "replica", (message, _) => replica.Receive(message)),
            sessions: ActorRefs.Nobody);
        driver.Tell(Journal.Recover());
    }

    private void Receive(object message, IActorRef? sender)
    {
        var neighbour = neighbours.Values.FirstOrDefault(neighbour => neighbour.Probe.Ref.Equals(sender));
        var name = neighbour is null ? "client" : $"{neighbour.Probe.Id}";
        driver.Transcript.Add($"{name} -> {Id}: {message}");
        try
        {
            Route(message, neighbour, sender);
        }
        catch (InvalidOperationException misuse)
        {
            throw driver.Transcript.Failure(
                $"{(neighbour is null ? "A client" : $"Server {name}")} cannot send {message ?? "null"}: "
                + $"{misuse.Message}.");
        }
    }

    private void Route(object message, Neighbour? neighbour, IActorRef? sender)
    {
        switch (message, neighbour)
        {
            case (null or ReadRequest { Path: null } or ForwardedWrite { Write: null } or ForwardedReply { Write: null }, _):
                throw new InvalidOperationException("a message, its path and its write must not be null");
            case (PeerMessage protocol, not null):
                neighbour.Send(protocol);
                break;
            case (ReadRequest read, null):
                replica.Read(read, sender);
                break;
            case (WriteRequest write, null):
                replica.Write(write, sender);
                break;
            case (_, not null):
                throw new InvalidOperationException(
                    $"{message.GetType().Name} is not a PeerMessage. Send a client's request from peer.Client, or in a ForwardedWrite");
            default:
                throw new InvalidOperationException(
                    $"{message.GetType().Name} is not a read or a write. Send a PeerMessage from peer.Server(id)");
        }
    }
}
