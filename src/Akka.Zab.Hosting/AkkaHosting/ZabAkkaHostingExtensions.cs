using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Zab.Client;
using Akka.Zab.Client.Discovery;
using Akka.Zab.Client.Transport;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Zab.Hosting;

/// <summary>Akka.Zab in an actor system that Akka.Hosting builds.</summary>
public static class ZabAkkaHostingExtensions
{
    /// <summary>
    /// What a member needs of remoting: others hear it again as soon as it is back, and a port that another process has
    /// is refused. The application's own settings come before these.
    /// </summary>
    private const string Remoting = """
        akka.remote {
          retry-gate-closed-for = 200ms
          dot-netty.tcp.tcp-reuse-addr = off
        }
        """;

    /// <summary>How the messages between actor systems are written.</summary>
    private static readonly Config Messages = ConfigurationFactory.FromResource(
        "Akka.Zab.Client.reference.conf", typeof(ZabMessageSerializer).Assembly);

    /// <summary>
    /// Makes this actor system a member of the ensemble, with two health checks: <c>zab-member-live</c>, tagged
    /// <c>live</c>, while it runs, and <c>zab-member-ready</c>, tagged <c>ready</c>, while it serves. With other members it
    /// needs remoting or the cluster, which the application sets up as usual. <c>Zab.Get(system)</c> is the member.
    /// </summary>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="configure">Sets the member's part; null for a member that is alone.</param>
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
            .AddHocon(MemberRemoting.Adapter, HoconAddMode.Append)
            .AddHocon(Messages, HoconAddMode.Append)
            .AddHocon(ZabLeaseOption.Defaults, HoconAddMode.Append)
            .WithExtensions(typeof(ZabExtensionProvider))
            .WithHealthCheck("zab-member-live", Check(asksForReadiness: false), null, ["live"])
            .WithHealthCheck("zab-member-ready", Check(asksForReadiness: true), null, ["ready"]);
    }

    /// <summary>
    /// Names the servers for all that speaks to the ensemble from this actor system: <c>ZabClient.ConnectAsync(system)</c>,
    /// leases and discovery. Without it they speak to the member in the same actor system.
    /// </summary>
    /// <param name="builder">The actor system's builder.</param>
    /// <param name="servers">
    /// Separated by commas: such as <c>10.0.0.1:2181,10.0.0.2:2181/app</c> over ZooKeeper's protocol, or
    /// <c>akka.tcp://zab@10.0.0.1:4051</c> over Akka's messages, for which the application has remoting.
    /// </param>
    /// <param name="sessionTimeout">How long the session outlives a lost connection; null for 10 seconds.</param>
    /// <returns>The builder.</returns>
    /// <exception cref="ArgumentException">It names no server, or servers of both kinds.</exception>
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
            .AddHocon(Messages, HoconAddMode.Append)
            .AddHocon(ZabLeaseOption.Defaults, HoconAddMode.Append);
    }

    /// <summary>Has Akka.Discovery find services in the ensemble's registry, and lists this node there if it has a name.</summary>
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
                "Either all servers are addresses of actor systems, or all are HOST:PORT.", nameof(servers));
    }

    private static Func<ActorSystem, ActorRegistry, CancellationToken, Task<HealthCheckResult>> Check(
        bool asksForReadiness) => (system, _, cancellation) =>
        MemberHealthCheck.CheckAsync(Zab.Get(system), asksForReadiness, HealthStatus.Unhealthy, cancellation);
}
