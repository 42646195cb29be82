using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Actors;

/// <summary>
/// Finishes the work of an actor system's clients after the application's actors have stopped, and before Akka.Remote
/// and an embedded member stop: it waits for writes and releases, and then closes sessions.
/// </summary>
/// <remarks>
/// Akka.NET has no hook at that point, because it runs all termination hooks at once. So a user actor blocks in its
/// <c>PostStop</c>, on a thread of its own, which keeps the user guardian alive.
/// </remarks>
internal sealed class ShutdownDelay : IExtension
{
    private const string ActorName = "zab-shutdown-delay", MemberName = "zab";

    // Long enough to send a last request, which the server executes also if nobody waits for the answer.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    private static readonly ConditionalWeakTable<ActorSystem, ShutdownDelay> BySystem = [];

    private readonly TaskCompletionSource _givenUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Stopwatch _waited = new();
    private readonly ConcurrentDictionary<Func<Task>, bool> _drains = new();
    private readonly ConcurrentQueue<Func<Task>> _closes = new();
    private readonly ExtendedActorSystem _system;
    private readonly CoordinatedShutdown _shutdown;
    private bool _hasActor;

    private ShutdownDelay(ExtendedActorSystem system)
    {
        (_system, _shutdown) = (system, CoordinatedShutdown.Get(system));
        BySystem.AddOrUpdate(system, this);
        _shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "zab-close-sessions", async () =>
        {
            if (WaitsForActors) StartActor();
            else await FinishAsync().ConfigureAwait(false);
            return Done.Instance;
        });
    }

    /// <summary>The actor systems of this process that have had clients, for a test's ensemble.</summary>
    public static IEnumerable<ActorSystem> Systems => BySystem.Select(static entry => entry.Key);

    /// <summary>How long the shutdown may wait for writes, releases and closes together.</summary>
    public TimeSpan Limit { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>How long the shutdown has waited for them.</summary>
    public TimeSpan Waited => _waited.Elapsed;

    /// <summary>True if the actor system runs a server and no application.</summary>
    public bool IsServer { get; set; }

    /// <summary>True if the actor system has an embedded member, which executes nothing after the shutdown.</summary>
    public bool HasMember { get; set; }

    /// <summary>True if that member has transferred its leadership, which disconnects clients for a moment.</summary>
    public bool ExpectsReconnect { get; set; }

    /// <summary>True if a host shuts the actor system down after all its other services have stopped.</summary>
    public bool OutlivesServices { get; set; }

    /// <summary>True if the application has actors, and clients that they may use until they have stopped.</summary>
    public bool WaitsForActors => !IsServer && !(_drains.IsEmpty && _closes.IsEmpty) && ApplicationActors.Any();

    private IEnumerable<IActorRef> ApplicationActors => ((ActorRefWithCell)_system.Guardian).Children.Where(
        static actor => actor is IActorRefScope { IsLocal: true } && actor.Path.Name is not (ActorName or MemberName));

    public static ShutdownDelay Of(ActorSystem system) => system.WithExtension<ShutdownDelay, Provider>();

    /// <summary>Adds work that the shutdown waits for.</summary>
    /// <param name="drain">Returns a task that completes when the pending writes or releases have.</param>
    /// <param name="ended">Completes when there can be no more such work.</param>
    public void AddDrain(Func<Task> drain, Task ended)
    {
        _drains[drain] = true;
        ended.ContinueWith(_ => _drains.TryRemove(drain, out bool _), TaskScheduler.Default);
    }

    /// <summary>Adds a session that a coordinated shutdown closes after the drains.</summary>
    public void AddClose(Func<Task> close) => _closes.Enqueue(close);

    /// <summary>Ends the present and all later waits, because a test knows that no server will answer.</summary>
    public void GiveUp() => _givenUp.TrySetResult();

    /// <summary>Makes the drains run also if the actor system terminates without the coordinated shutdown.</summary>
    public void CoverDirectTermination()
    {
        if (!_system.Settings.CoordinatedShutdownRunByActorSystemTerminate || _shutdown.ShutdownReason is not null)
            StartActor();
    }

    /// <summary>Waits for a release while its client is connected, and only briefly for another process.</summary>
    public Task WaitForReleaseAsync(ZabClient zab, Task release) =>
        WaitWhileConnectedAsync(zab, Task.WhenAny(release, Task.Delay(HasMember ? Limit : Grace)));

    /// <summary>
    /// Waits for a release or a close, unless the process exits during an outage. Such an application has asked for no
    /// shutdown: Akka.NET's exit hook runs it.
    /// </summary>
    public Task WaitForCleanupAsync(ZabClient? zab, Task cleanup) =>
        zab is not null && _shutdown.ShutdownReason is CoordinatedShutdown.ClrExitReason
            ? WaitWhileConnectedAsync(zab, cleanup)
            : cleanup;

    private async Task WaitWhileConnectedAsync(ZabClient zab, Task work)
    {
        var disconnected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var states = zab.Session.OnState(state =>
        {
            if (state != ConnectionState.Connected && !ExpectsReconnect) disconnected.TrySetResult();
        });
        await Task.WhenAny(work, disconnected.Task).ConfigureAwait(false);
    }

    private async Task RunAsync(IEnumerable<Func<Task>> steps)
    {
        // A session is closed also if the writes of another have used up the limit.
        var limit = Limit - Waited > Grace ? Limit - Waited : Grace;
        _waited.Start();
        var all = Task.WhenAll(steps.Select(static step => Task.Run(step)));
        all.Forget();
        await ((Task)Task.WhenAny(all, _givenUp.Task)).WaitAsync(limit)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _waited.Stop();
    }

    private void StartActor()
    {
        if (Interlocked.Exchange(ref _hasActor, true)) return;
        try
        {
            var props = Props.Create(() => new LastActor(this)).WithDeploy(Deploy.Local);
            _system.ActorOf(props.WithDispatcher("akka.io.pinned-dispatcher"), ActorName);
        }
        catch (InvalidOperationException)
        {
            // The application's actors are stopping already.
        }
    }

    private async Task FinishAsync()
    {
        await RunAsync(_drains.Keys).ConfigureAwait(false);
        if (_shutdown.ShutdownReason is not null) await RunAsync(_closes).ConfigureAwait(false);
    }

    private void FinishAfterActors()
    {
        // An actor that outlasts Akka.NET's own limit keeps what it holds until the session expires.
        var limit = _shutdown.Timeout(CoordinatedShutdown.PhaseActorSystemTerminate);
        var stopped = Task.WhenAll(ApplicationActors.Select(static actor => actor.WatchAsync()));
        if (stopped.Wait(limit)) FinishAsync().Wait();
    }

    private sealed class LastActor(ShutdownDelay delay) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }

        // The base class would call PostStop.
        protected override void PreRestart(Exception reason, object message)
        {
        }

        protected override void PostStop() => delay.FinishAfterActors();
    }

    private sealed class Provider : ExtensionIdProvider<ShutdownDelay>
    {
        public override ShutdownDelay CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
