using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Zab.Client;
using Akka.Zab.Extensions;
using Akka.Zab.TestKit;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Connects a host to a <see cref="TestEnsemble"/>.</summary>
public static class TestEnsembleServiceCollectionExtensions
{
    /// <summary>
    /// Points the host's client at a test ensemble, whether <c>AddZabClient</c> is called before or after. It replaces the
    /// client's servers, chroot, TLS and retry pauses, and keeps its other options. Without a client name, it does the
    /// same for the client actor, leases, discovery and streams of the actor system that <c>AddAkka</c> builds.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="ensemble">The ensemble.</param>
    /// <param name="client">The name of a keyed client; empty for the default client.</param>
    public static IServiceCollection UseTestEnsemble(this IServiceCollection services, TestEnsemble ensemble, string client = "")
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(ensemble);
        ArgumentNullException.ThrowIfNull(client);
        if (client.Length == 0)
        {
            ClientRedirect.Find = RedirectOf;
            services.AddSingleton(ensemble.Redirect);
        }
        return services.PostConfigure<ZabOptions>(client, options =>
        {
            options.InheritsInTest |= string.IsNullOrWhiteSpace(options.ConnectionString) && options.Servers.Count == 0;
            if (options.ConfigureClient is { } configure)
                options.ConfigureClient = given => (configure(given) ?? given) with { Tls = null };
            options.ConnectionString = ensemble.ConnectionString;
            options.Servers = [];
            options.Chroot = "";
            options.Tls = false;
            options.RetryPause = options.MaxRetryPause = TestClients.RetryPause;
        });
    }

    // Each actor system asks its own host, so parallel tests stay apart, and the order of registration is irrelevant.
    private static ClientRedirect? RedirectOf(ActorSystem system) =>
        system.Settings.Setup.Get<DependencyResolverSetup>() is { HasValue: true } setup
            ? setup.Value.DependencyResolver.GetService<ClientRedirect>()
            : null;
}
