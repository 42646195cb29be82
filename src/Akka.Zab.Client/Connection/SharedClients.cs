using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client.Actors;

namespace Akka.Zab.Client;

/// <summary>
/// The sessions of what an actor system's configuration names, leases and discovery: one for all that name the same
/// servers and session timeout. They are closed when the actor system shuts down, in order or not, except for those of
/// a <see cref="HostClient"/>.
/// </summary>
internal sealed class SharedClients : IExtension
{
    private readonly ConcurrentDictionary<(string Servers, TimeSpan SessionTimeout), ZabSessions> _sessions = new();
    private readonly ExtendedActorSystem _system;
    private ZabClientSettings? _settings;

    public SharedClients(ExtendedActorSystem system)
    {
        _system = system;
        ShutdownDelay.Of(system).AddClose(CloseAsync);
        system.RegisterOnTermination(() => _ = CloseAsync());
    }

    // The settings are kept, because each shard has a lease, and reading them opens certificate files.
    private ZabClientSettings Settings => _settings ??= ZabClientSettings.Of(_system);

    public static SharedClients Get(ActorSystem system) =>
        system.WithExtension<SharedClients, SharedClientsProvider>();

    /// <summary>
    /// The sessions for a section of the configuration that has <c>servers</c> or <c>connect-string</c>, and
    /// <c>session-timeout</c>; what it does not say, <c>akka.zab.client</c> does.
    /// </summary>
    /// <exception cref="ConfigurationException">Something is wrong.</exception>
    public ZabSessions SessionsOf(Config section)
    {
        var settings = Settings;
        var options = settings.Options with { SessionTimeout = SessionTimeoutOf(section) };
        var connect = section.GetString("connect-string", "");
        var servers = section.HasPath("servers") ? section.GetStringList("servers") : [];
        if (connect.Length == 0 && servers.Count == 0)
        {
            if (HostClient.Of(_system) is { } host) return SessionsOf(host, options.SessionTimeout);
            if (settings.OverTheWire) connect = string.Join(',', settings.Servers);
            else servers = [.. settings.Servers];
        }
        return connect.Length > 0
            ? _sessions.GetOrAdd(
                (connect, options.SessionTimeout),
                _ => Create(token => ZabClient.ConnectForAsync(_system, connect, options, token)))
            : _sessions.GetOrAdd(
                (string.Join(' ', servers), options.SessionTimeout),
                _ => Create(cancellation => ZabClient.ConnectAsync(_system, servers, options, cancellation)));
    }

    /// <summary>Returns the session timeout that a section's sessions ask for.</summary>
    public TimeSpan SessionTimeoutOf(Config section) =>
        section.GetTimeSpan("session-timeout", Settings.Options.SessionTimeout);

    private static ZabSessions Create(Func<CancellationToken, Task<ZabClient>> open) =>
        new(open) { WarnsOnStandardError = false };

    private ZabSessions SessionsOf(HostClient host, TimeSpan timeout)
    {
        return timeout == Settings.Options.SessionTimeout
            ? host.Sessions
            : _sessions.GetOrAdd(("", timeout), _ => Create(ConnectAsync));

        // The host's options can be reloaded, as for a new password.
        Task<ZabClient> ConnectAsync(CancellationToken cancellationToken)
        {
            var current = ZabClientSettings.Of(_system);
            var options = current.Options with { SessionTimeout = timeout };
            return ZabClient.ConnectWithAsync(current with { Options = options }, _system, cancellationToken);
        }
    }

    private Task CloseAsync() => Task.WhenAll(_sessions.Values.Select(static client => client.DisposeAsync().AsTask()));
}

/// <summary>Names <see cref="SharedClients"/> to an actor system.</summary>
internal sealed class SharedClientsProvider : ExtensionIdProvider<SharedClients>
{
    public override SharedClients CreateExtension(ExtendedActorSystem system) => new(system);
}
