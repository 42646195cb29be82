using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Zab.Client;

/// <summary>The client of <c>AddZabClient</c>, for an actor system in the same host.</summary>
/// <param name="Sessions">The host's sessions, which only the host closes.</param>
/// <param name="ReadSettings">Returns the host's current servers and options; null if it names no servers.</param>
internal sealed record HostClient(ZabSessions Sessions, Func<ZabClientSettings?> ReadSettings)
{
    /// <summary>Returns the client that an actor system shares; null if it has a connection of its own.</summary>
    public static HostClient? Of(ActorSystem system) =>
        system.Settings.Setup.Get<Sharing>() is { HasValue: true } setup
        && system.Settings.Config.GetStringList($"{ZabClientSettings.Path}.servers", []).Count == 0
        && setup.Value.Find(system) is { } host && host.ReadSettings() is not null
            ? host
            : null;

    /// <summary>Lets an actor system share its host's client.</summary>
    /// <param name="find">Returns that client, or null. This assembly has no access to a host's services.</param>
    internal sealed class Sharing(Func<ActorSystem, HostClient?> find) : Setup
    {
        private Lazy<HostClient?>? _found;

        // The actor system can outlive the host's container, which then refuses every request.
        public HostClient? Find(ActorSystem system) =>
            (_found ??= new(() => find(system), LazyThreadSafetyMode.PublicationOnly)).Value;
    }
}
