using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Zab;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers a member of the ensemble that runs within the host.</summary>
public static class ZabMemberServiceCollectionExtensions
{
    /// <summary>
    /// Adds a member of the ensemble, and registers its <see cref="ActorSystem"/> and <see cref="Zab"/> as services.
    /// They start before other services and stop after them, regardless of registration order. <c>AddZabClient</c>
    /// without a connection string uses this member.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="hocon">
    /// The actor system's configuration, including <c>akka.zab</c>. An invalid setting fails host startup with an error
    /// that names the key.
    /// </param>
    public static IServiceCollection AddZabMember(this IServiceCollection services, string hocon)
    {
        var configuration = ConfigurationFactory.ParseString(hocon);
        return services.AddZabMember(options => options.Configuration = configuration);
    }

    /// <summary>
    /// Adds a member of the ensemble. Without a configuration it runs in the already registered
    /// <see cref="ActorSystem"/>.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="configure">Sets the options; null for the defaults.</param>
    /// <exception cref="InvalidOperationException">
    /// A member is already registered, or a configuration is given although an actor system is already registered.
    /// </exception>
    public static IServiceCollection AddZabMember(
        this IServiceCollection services, Action<ZabMemberOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        var options = new ZabMemberOptions();
        configure?.Invoke(options);
        if (services.Any(static service => service.ServiceType == typeof(Zab)))
            throw new InvalidOperationException(
                "AddZabMember was called twice, but a process can only be one member of the ensemble.");
        if (options.Configuration is { } configuration)
        {
            if (services.Any(static service => service.ServiceType == typeof(ActorSystem)))
                throw new InvalidOperationException(
                    "ZabMemberOptions.Configuration cannot be used, because the services have an ActorSystem already. Put the settings into that system's configuration.");
            services.AddSingleton(all => CreateSystem(
                all, options.SystemName,
                configuration.WithFallback(BuilderDefaults.HostStopsSystem).WithFallback(MemberRemoting.Adapter)));
        }
        services.AddSingleton(static all => Zab.Get(all.GetRequiredService<ActorSystem>()));
        services.AddSingleton(options);
        // The first to start is the last to stop.
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService, ZabMemberService>());
        return services;
    }

    /// <summary>
    /// Adds two health checks for the member in this process: NAME-live (tag <c>live</c>), healthy while it runs, and
    /// NAME-ready (tag <c>ready</c>), healthy while it serves. Their data includes the role, epoch and zxid.
    /// </summary>
    /// <param name="checks">The health checks.</param>
    /// <param name="name">The prefix of the checks' names.</param>
    /// <param name="tags">Additional tags for both checks.</param>
    public static IHealthChecksBuilder AddZabMember(
        this IHealthChecksBuilder checks, string name = "zab-member", IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(checks);
        string[] both = [.. tags ?? []];
        return checks.Add(Check($"{name}-live", asksForReadiness: false, [.. both, "live"]))
            .Add(Check($"{name}-ready", asksForReadiness: true, [.. both, "ready"]));
    }

    private static ActorSystem CreateSystem(IServiceProvider services, string name, Config config)
    {
        if (services.GetService<ClientRedirect>() is not { } redirect) return ActorSystem.Create(name, config);
        var setup = BootstrapSetup.Create().WithConfig(redirect.Overrides(config).WithFallback(config));
        return ActorSystem.Create(name, setup.And(DependencyResolverSetup.Create(services)));
    }

    private static HealthCheckRegistration Check(string name, bool asksForReadiness, IEnumerable<string> tags) =>
        new(name, all => new MemberHealthCheck(all.GetRequiredService<Zab>(), asksForReadiness), null, tags);
}
