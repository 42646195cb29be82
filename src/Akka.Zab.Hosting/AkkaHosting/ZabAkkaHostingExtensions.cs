using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Coordination;
using Akka.Zab.Client.Discovery;
using Akka.Zab.Client.Transport;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Hosting;

/// <summary>Akka.Hosting extensions for Akka.Zab.</summary>
public static class ZabAkkaHostingExtensions
{
    /// <summary>
    /// A member's remoting defaults: reconnect quickly to a restarted peer, and refuse a port that another process
    /// uses. The application's own settings take precedence.
    /// </summary>
    private const string Remoting = """
        akka.remote {
          retry-gate-closed-for = 200ms
          dot-netty.tcp.tcp-reuse-addr = off
        }
        """;

    /// <summary>Leaves SIGTERM to the host. Akka.NET's own hook would stop the actor system while the host's services still use it.</summary>
    internal const string HostStopsSystem = "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off";

    /// <summary>The client's reference configuration, which binds the message serializer.</summary>
    private static readonly Config Messages = ConfigurationFactory.FromResource(
        "Akka.Zab.Client.reference.conf", typeof(ZabMessageSerializer).Assembly);

    /// <summary>
    /// Makes this actor system a member of the ensemble, and adds two health checks: <c>zab-member-live</c> (tag
    /// <c>live</c>), healthy while it runs, and <c>zab-member-ready</c> (tag <c>ready</c>), healthy while it serves.
    /// With other members, set up remoting or clustering as usual. <c>Zab.Get(system)</c> returns the member.
    /// </summary>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="configure">Sets the options; null for a standalone member.</param>
    /// <returns>The builder.</returns>
    public static AkkaConfigurationBuilder WithZabMember(
        this AkkaConfigurationBuilder builder, Action<ZabEnsembleOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new ZabEnsembleOptions();
        configure?.Invoke(options);
        return builder
            .AddHocon(options.ToHocon(), HoconAddMode.Prepend)
            .AddHocon(Remoting, HoconAddMode.Append)
            .AddHocon(HostStopsSystem, HoconAddMode.Append)
            .AddHocon(MemberRemoting.Adapter, HoconAddMode.Append)
            .AddHocon(Messages, HoconAddMode.Append)
            .AddHocon(DefaultLease.Hocon, HoconAddMode.Append)
            .WithExtensions(typeof(ZabExtensionProvider))
            .WithHealthCheck("zab-member-live", Check(asksForReadiness: false), null, ["live"])
            .WithHealthCheck("zab-member-ready", Check(asksForReadiness: true), null, ["ready"]);
    }

    /// <summary>
    /// Sets the servers used by <c>ZabClient.ConnectAsync(system)</c>, leases and discovery in this actor system, and by
    /// an <c>AddZabClient</c> that names none. By default they use the member in the same actor system.
    /// </summary>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="servers">
    /// A comma-separated list, such as <c>10.0.0.1:2181,10.0.0.2:2181/app</c> for ZooKeeper's protocol, or
    /// <c>akka.tcp://zab@10.0.0.1:4051</c> for Akka.Remote, which the application must enable.
    /// </param>
    /// <param name="sessionTimeout">The session timeout; null for 10 seconds.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">The list is empty, or mixes both kinds of address.</exception>
    [SuppressMessage("ApiDesign", "RS0027", Justification = "The other overload has a lower priority.")]
    public static AkkaConfigurationBuilder WithZabClient(
        this AkkaConfigurationBuilder builder, string servers, TimeSpan? sessionTimeout = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(servers);
        var isOverAkka = servers.Contains("akka.", StringComparison.Ordinal) && servers.Contains("://", StringComparison.Ordinal);
        var parsed = isOverAkka ? new ConnectString(Addresses(servers), "") : ConnectString.Parse(servers);
        var timeout = sessionTimeout is { } time ? $"session-timeout = {HoconText.Of(time)}" : "";
        return builder
            .AddHocon(
                $$"""
                akka.zab.client {
                  transport = {{(isOverAkka ? "akka" : "wire")}}
                  servers = {{HoconText.Of(parsed.Servers)}}
                  chroot = {{HoconText.Of(parsed.Chroot)}}
                  {{timeout}}
                }
                """,
                HoconAddMode.Prepend)
            .AddHocon(HostStopsSystem, HoconAddMode.Append)
            .AddHocon(Messages, HoconAddMode.Append)
            .AddHocon(DefaultLease.Hocon, HoconAddMode.Append);
    }

    /// <summary>
    /// Sets the servers, TLS and credentials of this actor system's clients, client actor, leases, discovery and
    /// streams, and of an <c>AddZabClient</c> that names no servers.
    /// </summary>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="servers">A connection string, or comma-separated actor system addresses.</param>
    /// <param name="configure">
    /// Changes the options of <c>akka.zab.client</c>, as in <c>options => options with { Tls = tls }</c>. It can run
    /// more than once.
    /// </param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">The list is empty, or mixes both kinds of address.</exception>
    [OverloadResolutionPriority(-1)]
    public static AkkaConfigurationBuilder WithZabClient(
        this AkkaConfigurationBuilder builder, string servers, Func<ZabClientOptions, ZabClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return builder.WithZabClient(servers).AddSetup(new ClientOptionsSetup(configure));
    }

    /// <summary>
    /// Joins the Akka cluster of the servers, which need <c>akka.zab.system-name</c> set to this actor system's name.
    /// Gives this node the role <c>zab-app</c>, and restricts singletons, sharding, pub/sub, distributed data and the
    /// split-brain resolver to that role unless they have another. Clients, leases and discovery use the same servers
    /// unless <c>WithZabClient</c> names others.
    /// </summary>
    /// <remarks>
    /// Call it after <c>WithRemoting</c> and, if you use it, <c>WithClustering</c>. If the node cannot join, it keeps
    /// trying and logs the reason.
    /// </remarks>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="servers">
    /// The hosts and Akka.Remote ports of all servers, as they appear in <c>akka.zab.members</c>:
    /// <c>zab1:4051,zab2:4051,zab3:4051</c>. Complete addresses are accepted too.
    /// </param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">
    /// The list is empty, or an entry is malformed or names another actor system.
    /// </exception>
    public static AkkaConfigurationBuilder WithZabSeedNodes(this AkkaConfigurationBuilder builder, string servers)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(servers);
        var current = builder.Configuration.GetOrElse(Config.Empty);
        var seeds = SeedNodeSettings.Parse(servers, SeedNodeSettings.SystemNameOf(builder), current);
        if (builder.ActorRefProvider is not { HasValue: true, Value: ProviderSelection.Custom })
            builder.WithActorRefProvider(ProviderSelection.Cluster.Instance);
        return builder
            .AddHocon(SeedNodeSettings.ToHocon(seeds, current), HoconAddMode.Prepend)
            .AddHocon(Remoting, HoconAddMode.Append)
            .AddHocon(HostStopsSystem, HoconAddMode.Append)
            .AddHocon(Messages, HoconAddMode.Append)
            .AddHocon(DefaultLease.Hocon, HoconAddMode.Append)
            .WithActors(static (system, _) =>
            {
                SeedNodeSettings.Verify(Cluster.Cluster.Get(system));
                if (SeedNodeSettings.ResolverWarning(system.Settings.Config) is { } warning) system.Log.Warning("{0}", warning);
                if (SeedNodeSettings.MinimumWarning(Cluster.Cluster.Get(system).Settings) is { } minimum)
                    system.Log.Warning("{0}", minimum);
                ((ExtendedActorSystem)system).SystemActorOf(Props.Create(static () => new SeedCheckActor()), ClusterNames.SeedCheck);
            });
    }

    /// <summary>
    /// Makes Akka.Discovery look up services in the ensemble's registry, and registers this node if a service name is
    /// set.
    /// </summary>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="configure">Sets the options; null to look up only.</param>
    /// <returns>The builder.</returns>
    public static AkkaConfigurationBuilder WithZabDiscovery(
        this AkkaConfigurationBuilder builder, Action<ZabDiscoveryOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new ZabDiscoveryOptions();
        configure?.Invoke(options);
        builder.AddHocon(options.ToHocon(), HoconAddMode.Prepend);
        return options.Service is null ? builder : builder.WithExtensions(typeof(ZabListingProvider));
    }

    private static string[] Addresses(string servers)
    {
        var all = servers.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return Array.TrueForAll(all, static server => server.StartsWith("akka.", StringComparison.Ordinal))
            ? all
            : throw new ArgumentException(
                "The servers must be either all actor system addresses or all HOST:PORT.", nameof(servers));
    }

    private static Func<ActorSystem, ActorRegistry, CancellationToken, Task<HealthCheckResult>> Check(
        bool asksForReadiness) => (system, _, cancellation) =>
        MemberHealthCheck.CheckAsync(Zab.Get(system), asksForReadiness, HealthStatus.Unhealthy, cancellation);
}
