using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Client.Actors;
using Akka.Zab.Client.Leadership;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Extensions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Zab.TestKit;

/// <summary>The parts of a host with <c>UseTestEnsemble</c> that a fault acts on.</summary>
internal sealed class TestHost
{
    private readonly IServiceProvider _services;
    private readonly ZabClientProvider[] _providers;
    private readonly ActorSystem? _system;

    private TestHost(IServiceProvider services, HostLink[] links)
    {
        _services = services;
        var providers = links.Select(link => services.GetKeyedService<ZabClientProvider>(link.Client));
        _providers = [.. providers.OfType<ZabClientProvider>()];
        _system = services.GetService<ActorSystem>();
        Links = links;
    }

    public HostLink[] Links { get; }

    /// <summary>The actor system; null unless there is one with Akka.Remote.</summary>
    public ActorSystem? RemoteSystem =>
        _system is ExtendedActorSystem { Provider: Remote.IRemoteActorRefProvider } ? _system : null;

    /// <summary>The live clients of the host and its actor system, with whichever servers.</summary>
    public IEnumerable<ZabClient> Clients => _providers.Select(static provider => provider.Current).OfType<ZabClient>()
        .Concat(_system is null ? [] : SystemClients.Of(_system)).Distinct();

    /// <summary>True while a leader service runs, or an actor whose lease or leadership has ended.</summary>
    public bool RunsLostWork => _providers.Any(static provider => provider.ShutdownOrder.IsWorkRunning)
        || (_system is ExtendedActorSystem system && HasLostActor(system.Provider.RootGuardian));

    /// <summary>Returns null if the host does not use the ensemble.</summary>
    public static TestHost? Find(IServiceProvider services, TestEnsemble ensemble) =>
        services.GetKeyedServices<HostLink>(ensemble).ToArray() is [_, ..] links ? new(services, links) : null;

    /// <summary>Stops the host's actors and background services, without its shutdown.</summary>
    /// <returns>A task that completes when they have stopped. It does not fail.</returns>
    public async Task AbortAsync()
    {
        if (_system is ExtendedActorSystem { WhenTerminated.IsCompleted: false } system)
        {
            // Only the first run counts, and no phase has this name. Akka.Cluster would start one when it is stopped.
            CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.UnknownReason.Instance, "none").Forget();
            ShutdownDelay.Of(system).GiveUp();
            system.Abort();
        }
        foreach (var provider in _providers) provider.Sessions.DisposeAsync().AsTask().Forget();
        // Otherwise the host would take the cancellation of its services for their failure.
        _services.GetService<IHostApplicationLifetime>()?.StopApplication();
        var workers = _services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();
        foreach (var worker in workers) worker.Dispose();
        var running = workers.Select(static worker => worker.ExecuteTask).Append(_system?.WhenTerminated);
        await Task.WhenAll(running.OfType<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static bool HasLostActor(IActorRef actor) =>
        actor is ActorRefWithCell local && (IsLost(local) || local.Children.Any(HasLostActor));

    // A singleton's manager keeps a helper with a generated name below its fence.
    private static bool IsLost(ActorRefWithCell actor) => !actor.Path.Name.StartsWith('$')
        && actor.Underlying is ActorCell cell && ActorFence.Above(cell) is { Hold.IsExclusive: false };
}
