using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Hosting;

/// <summary>Reads the nodes' znodes while a node is unreachable, and carries out <see cref="EarlyDowning"/>.</summary>
internal sealed class EarlyDowningActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly NodeZnodes _znodes;
    private readonly string _voterRole;
    private bool _isReading;

    public EarlyDowningActor()
    {
        (_znodes, _voterRole) = (new NodeZnodes(_cluster, _log), _cluster.VoterRole());
        Receive<Tick>(_ => StartReading());
        Receive<Reading>(OnReading);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), Interval);

    protected override void PostStop() => _znodes.DisposeAsync().AsTask().Forget();

    private void StartReading()
    {
        var state = _cluster.State;
        if (_isReading || _cluster.IsTerminated || state.Unreachable.IsEmpty) return;
        // The servers are asked only if some answer would down a node.
        if (Decide(state, member => !state.Unreachable.Contains(member)).Length == 0) return;
        _isReading = true;
        var nodes = state.Members.Where(static member => member.HasRole(EarlyDowning.Role))
            .ToLookup(state.Unreachable.Contains, static member => member.UniqueAddress);
        ReadAsync([.. nodes[true]], [.. nodes[false]]).PipeTo(Self, failure: static _ => Reading.None);
    }

    // The unreachable nodes come first, so that the wait for their sessions costs few requests in a large cluster.
    private async Task<Reading> ReadAsync(UniqueAddress[] unreachable, UniqueAddress[] others)
    {
        if (await _znodes.ReadAsync(unreachable).ConfigureAwait(false) is not { Count: 0 }) return Reading.None;
        UniqueAddress[] all = [.. others, .. unreachable];
        return await _znodes.ReadAsync(all).ConfigureAwait(false) is { } found
            ? new Reading([.. all], found)
            : Reading.None;
    }

    private void OnReading(Reading reading)
    {
        _isReading = false;
        var state = _cluster.State;
        // A node that has joined since was not read.
        if (state.Members.Any(node => node.HasRole(EarlyDowning.Role) && !reading.Asked.Contains(node.UniqueAddress)))
            return;
        var downed = Decide(state, member => reading.Found.Contains(member.UniqueAddress));
        if (downed.Length == 0 || _cluster.IsTerminated) return;
        _log.Warning(
            "Downing {0}: they are unreachable, the nodes among them have no session, and most nodes remain.",
            string.Join(", ", downed.AsEnumerable()));
        foreach (var address in downed) _cluster.Down(address);
    }

    private Address[] Decide(ClusterEvent.CurrentClusterState state, Func<Member, bool> hasZnode) =>
        EarlyDowning.Decide([.. state.Members.Where(ClusterMembers.IsActive).Select(member => new EarlyDowning.Node(
            member.Address, member.Status, IsSelf: member.UniqueAddress.Equals(_cluster.SelfUniqueAddress),
            member.IsServer(), member.IsVoter(_voterRole), state.Unreachable.Contains(member),
            member.HasRole(EarlyDowning.Role), hasZnode(member)))]);

    private sealed record Tick : INoSerializationVerificationNeeded;

    private sealed record Reading(HashSet<UniqueAddress> Asked, HashSet<UniqueAddress> Found)
        : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static Reading None { get; } = new([], []);
    }
}
