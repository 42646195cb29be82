using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// Watches the restarts of an actor while it has one hold. A new instance knows nothing of the hold unless it asks for
/// it again, and one that keeps failing must not keep others waiting.
/// </summary>
internal sealed class RestartWatch : IDisposable
{
    /// <summary>The restart at which an owner gives way, although it asks again.</summary>
    public const int MaxRestarts = 3;

    /// <summary>How long a new instance has to ask again, once it has handled the messages that were waiting.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    /// <summary>How long an owner that has given way stays out of the queue.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The time without a restart after which the earlier ones no longer count.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(1);

    private static readonly ConditionalWeakTable<IActorRef, ConcurrentDictionary<RestartWatch, bool>> ByOwner = [];
    private static readonly Plugin Observer = new();

    private readonly Lock _lock = new();
    private readonly IActorRef _owner;
    private readonly TimeProvider _time;
    private readonly Action _forgotten;
    private ITimer? _grace;
    private long _restartedAt;
    private int _restarts;
    private bool _isUnclaimed;

    /// <param name="owner">The holder, which has not been told of the hold yet.</param>
    /// <param name="time">The clock.</param>
    /// <param name="forgotten">Called when a new instance has not asked again in time.</param>
    public RestartWatch(IActorRef owner, TimeProvider time, Action forgotten)
    {
        _owner = owner;
        _time = time;
        _forgotten = forgotten;
        if (owner is ActorRefWithCell { Underlying.System: ExtendedActorSystem system })
            ActorPlugins.Add(system.ActorPipelineResolver, Observer);
        ByOwner.GetValue(owner, static _ => new(concurrencyLevel: 1, capacity: 1))[this] = true;
    }

    /// <summary>Records that the owner asks again. Returns false if it keeps failing, and must give way.</summary>
    public bool TryKeep()
    {
        lock (_lock)
        {
            if (_isUnclaimed && _restarts >= MaxRestarts) return false;
            EndGrace();
            return true;
        }
    }

    public void Dispose()
    {
        if (ByOwner.TryGetValue(_owner, out var watches)) watches.TryRemove(this, out _);
        lock (_lock) EndGrace();
    }

    private void EndGrace()
    {
        _isUnclaimed = false;
        _grace?.Dispose();
        _grace = null;
    }

    private void OnInstanceEnded()
    {
        lock (_lock)
        {
            _restarts = _time.GetElapsedTime(_restartedAt) < Memory ? _restarts + 1 : 1;
            _restartedAt = _time.GetTimestamp();
            _isUnclaimed = true;
        }
    }

    private void StartGrace()
    {
        lock (_lock)
        {
            if (_isUnclaimed) _grace ??= _time.CreateTimer(OnGraceEnded, null, Grace, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnGraceEnded(object? state)
    {
        lock (_lock)
        {
            if (_grace is null) return;
        }
        _forgotten();
    }

    /// <summary>Akka.NET reports a restart only to its producer plug-ins.</summary>
    private sealed class Plugin : ActorProducerPluginBase
    {
        // This precedes the next constructor, and so its request. It is also called at a stop.
        public override void BeforeIncarnated(ActorBase actor, IActorContext context)
        {
            if (!ByOwner.TryGetValue(context.Self, out var watches)) return;
            foreach (var watch in watches.Keys) watch.OnInstanceEnded();
        }

        // The marker follows PreStart, however long that takes.
        public override void AfterIncarnated(ActorBase actor, IActorContext context)
        {
            if (!ByOwner.TryGetValue(context.Self, out var watches)) return;
            foreach (var watch in watches.Keys) new MailboxMarker(context.Self, watch.StartGrace).Send();
        }
    }
}
