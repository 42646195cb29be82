using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Metrics;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// What the peer's actor offers to every <see cref="PeerComponent"/>: clocks, settings, log, metrics and sending. It
/// holds no state of the protocol, and cannot change the role.
/// </summary>
internal sealed class PeerHost
{
    private readonly Queue<(int RolesEnded, Action<ZnodeTree> Then)> treeRequests = new();
    private readonly IActorContext actor;
    private readonly IWithTimers timerOwner;
    private readonly PeerClock clock;
    private readonly LimitedLog attempts;
    private int rolesEnded;

    public PeerHost(PeerContext context, IActorContext actor, IWithTimers timerOwner)
    {
        (Context, this.actor, this.timerOwner) = (context, actor, timerOwner);
        clock = new PeerClock(context.Settings, () => Now);
        if (context is { RepeaterTime: { } time, Settings.Failover: { } times })
        {
            // In virtual time, nothing waits for a thread.
            Action<Action> schedule = time == TimeProvider.System ? actor.Dispatcher.Schedule : static run => run();
            Repeater = new HeartbeatRepeater(time, times, context.Settings.SyncTimeout, Me, schedule);
        }
        Log = actor.GetLogger();
        Conditions = new LimitedLog(Log, context.Time ?? TimeProvider.System);
        attempts = new LimitedLog(Log, context.Time ?? TimeProvider.System) { LinesPerInterval = 5 };
        Filter = new PeerFilter(this, context.Secrets, actor.System, Log);
    }

    public ITimerScheduler Timers => timerOwner.Timers;

    public PeerContext Context { get; }

    public MemberMetrics Metrics => Context.Metrics;

    public ILoggingAdapter Log { get; }

    /// <summary>The log for conditions that last, also across roles.</summary>
    public LimitedLog Conditions { get; }

    /// <summary>Authenticates and validates the messages of other servers.</summary>
    public PeerFilter Filter { get; }

    public HeartbeatRepeater? Repeater { get; }

    public IActorRef Me => actor.Self;

    public IActorRef From => actor.Sender;

    /// <summary>Time that only goes forward.</summary>
    public TimeSpan Now => Context.Time?.GetElapsedTime(0) ?? actor.System.Scheduler.MonotonicClock;

    /// <inheritdoc cref="PeerClock"/>
    public TimeSpan Awake => clock.Read();

    /// <summary>The wall clock, in Unix milliseconds.</summary>
    public long WallClock => (Context.Time?.GetUtcNow() ?? actor.System.Scheduler.Now).ToUnixTimeMilliseconds();

    /// <summary>
    /// Starts the heartbeat timer of the current role, unless it runs or <c>failover-after</c> is off.
    /// </summary>
    public void StartHeartbeat()
    {
        if (clock.HasHeartbeat || Context.Settings.Failover is not { } times)
            return;
        clock.HasHeartbeat = true;
        Timers.StartPeriodicTimer(PeerTimer.Heartbeat, PeerTimer.Heartbeat, times.Check);
    }

    /// <summary>Logs a step of an election or a join. Lines that differ only in numbers share a limit.</summary>
    /// <param name="text">The step.</param>
    /// <param name="server">The learner that it concerns, which gets its own limit; 0 for none.</param>
    public void LogAttempt(string text, int server = 0)
    {
        if (!Log.IsInfoEnabled)
            return;
        var words = text.Split(' ').Where(static word => !word.Any(char.IsAsciiDigit));
        attempts.Info($"{server} {string.Join(' ', words)}", $"Server {Context.Self}: {text}");
    }

    public IActorRef Spawn(Props props) => actor.ActorOf(props);

    public void Stop(IActorRef child) => actor.Stop(child);

    public void Tell(int server, IServerMessage message)
    {
        Show(server, message);
        Filter.Tell(Context.Directory.Peer(server), message);
    }

    /// <summary>Tells each of these servers but this one.</summary>
    public void TellAll(in ServerSet servers, IServerMessage message)
    {
        foreach (var server in servers.Except(new ServerSet(Context.Self)).ToBytes())
            Tell(server, message);
    }

    /// <summary>At level DEBUG the log reads like a chapter of the simulation.</summary>
    public void Show(int to, IServerMessage message)
    {
        if (Log.IsDebugEnabled)
            Log.Debug("Server {0} sends {1}: {2}", Context.Self, to, MessageText.Of(message));
    }

    /// <summary>
    /// Schedules a flush behind everything that is in the mailbox now, so that all of it goes into one batch.
    /// </summary>
    public void FlushSoon() => Me.Tell(FlushBatch.Instance, Me);

    /// <summary>Asks for the committed tree; not answered if the role has changed by then.</summary>
    public void AskTree(Action<ZnodeTree> then)
    {
        treeRequests.Enqueue((rolesEnded, then));
        Context.Replica.Tell(new GetTree(), Me);
    }

    /// <summary>Passes the replica's answer to the oldest <see cref="AskTree"/>.</summary>
    public void OnTree(ZnodeTree tree)
    {
        var request = treeRequests.Dequeue();
        if (request.RolesEnded == rolesEnded)
            request.Then(tree);
    }

    /// <summary>Reads the clock, so that the time between two timers does not count as a pause.</summary>
    public void OnTimer() => clock.Read();

    /// <summary>Cancels the timers, the heartbeats and the tree requests of a role that has ended.</summary>
    public void OnRoleEnded()
    {
        Timers.CancelAll();
        Repeater?.Clear();
        clock.HasHeartbeat = false;
        rolesEnded++;
    }
}
