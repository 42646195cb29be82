using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;

namespace Akka.Zab.FailoverApp;

/// <summary>
/// Sends a request to each singleton and to the next entity, twenty times a second, and reports the answers. Messages
/// are strings, <c>KEY NUMBER</c>, because the default serializer would take most of the CPU time.
/// </summary>
internal sealed class Requester : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(50);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly int _node;
    private readonly IReadOnlyActorRegistry _actors;
    private long _number;
    private bool _hasSeenAllNodes;

    /// <param name="node">The number of this process.</param>
    /// <param name="actors">Has the proxies and the region.</param>
    /// <param name="isRestart">True if the shards have been allocated before.</param>
    public Requester(int node, IReadOnlyActorRegistry actors, bool isRestart)
    {
        (_node, _actors, _hasSeenAllNodes) = (node, actors, isRestart);
        Receive<Tick>(_ => SendRequests());
        Receive<string>(answer =>
        {
            var words = answer.Split(' ');
            Print(EventKind.Answered, words[0], NodeEvent.Number(words[1]), (int)NodeEvent.Number(words[2]));
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), _interval);

    private void SendRequests()
    {
        if (++_number % 5 == 0) ReportMembers();
        if (_actors.TryGet<Fenced>(out var fenced)) Send(fenced, ActorKeys.Fenced);
        Send(_actors.Get<Singleton>(), ActorKeys.Singleton);
        // Earlier requests would allocate all shards to the first node.
        if (_hasSeenAllNodes) Send(_actors.Get<Region>(), ActorKeys.Entities[(int)_number % ActorKeys.Entities.Count]);
    }

    private void ReportMembers()
    {
        var state = _cluster.State;
        var isSettled = state.Unreachable.IsEmpty && state.Members.All(member => member.Status == MemberStatus.Up);
        _hasSeenAllNodes |= isSettled && state.Members.Count(member => !member.HasRole("znode")) >= 3;
        Print(EventKind.Members, "", isSettled ? state.Members.Count : 0);
    }

    private void Send(IActorRef to, string key)
    {
        Print(EventKind.Sent, key, _number);
        to.Tell($"{key} {_number}");
    }

    private void Print(EventKind kind, string key, long value, int by = 0) =>
        new NodeEvent(NodeEvent.Now, _node, kind, key, value, by).Print();

    /// <summary>The registry's key of the fenced singleton's proxy.</summary>
    internal sealed record Fenced;

    /// <summary>The registry's key of the cluster singleton's proxy.</summary>
    internal sealed record Singleton;

    /// <summary>The registry's key of the shard region.</summary>
    internal sealed record Region;

    private sealed record Tick;
}
