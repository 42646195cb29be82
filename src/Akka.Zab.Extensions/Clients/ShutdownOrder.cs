using Akka.Actor;
using Akka.Zab.Client.Actors;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions;

/// <summary>
/// Ends a host's session after its services and the application's actors, but before the actor system that carries it.
/// The host may stop that system first, and a session that is left open holds its locks until it expires.
/// </summary>
/// <param name="closeSession">Closes the session for good.</param>
internal sealed class ShutdownOrder(Func<ValueTask> closeSession)
{
    private readonly Lock _lock = new();
    private readonly List<IHostedService> _services = [];
    private ShutdownDelay? _delay;
    private Task? _stopped;

    /// <summary>The work of the leader, partitioned and scheduled services.</summary>
    public IReadOnlyList<WorkTracker> Work
    {
        get
        {
            lock (_lock) return [.. _services.OfType<CoordinatedService>().Select(static service => service.Work)];
        }
    }

    public bool IsWorkRunning => Work.Any(static work => !work.Idle.IsCompleted);

    /// <summary>True if actors may still use the session when the host's services have stopped.</summary>
    public bool EndsWithActorSystem => _delay is { OutlivesServices: true, WaitsForActors: true };

    /// <summary>Adds a service that must have stopped before the session ends.</summary>
    public void Add(IHostedService service)
    {
        lock (_lock) _services.Add(service);
    }

    /// <summary>Adds the steps to the coordinated shutdown of the actor system, once.</summary>
    public void Attach(ActorSystem system)
    {
        var delay = ShutdownDelay.Of(system);
        if (Interlocked.Exchange(ref _delay, delay) is not null) return;
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "zab-stop-services", async () =>
        {
            await StopServicesAsync().ConfigureAwait(false);
            return Done.Instance;
        });
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "zab-close-host-session", async () =>
        {
            await (delay.WaitsForActors ? StopServicesAsync() : CloseAsync()).ConfigureAwait(false);
            return Done.Instance;
        });
        delay.AddClose(CloseAsync);

        async Task CloseAsync()
        {
            // A service that does not stop leaves the session to expire, so that its successor does not start at once.
            await StopServicesAsync().ConfigureAwait(false);
            await closeSession().ConfigureAwait(false);
        }
    }

    /// <summary>Stops the services, and waits for them without a timeout.</summary>
    public Task StopServicesAsync()
    {
        lock (_lock)
        {
            return _stopped ??= Task.WhenAll(_services.Select(static service => Task.Run(() => service.StopAsync(CancellationToken.None))));
        }
    }
}
