using Akka.Zab.Extensions;
using Akka.Zab.TestKit;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Connects a host to a <see cref="TestEnsemble"/>.</summary>
public static class TestEnsembleServiceCollectionExtensions
{
    /// <summary>
    /// Points the host's client at a test ensemble, whether <c>AddZabClient</c> is called before or after. It replaces the
    /// client's servers, chroot, TLS and retry pauses, and keeps its other options.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="ensemble">The ensemble.</param>
    /// <param name="client">The name of a keyed client; empty for the default client.</param>
    public static IServiceCollection UseTestEnsemble(this IServiceCollection services, TestEnsemble ensemble, string client = "")
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(ensemble);
        ArgumentNullException.ThrowIfNull(client);
        return services.PostConfigure<ZabOptions>(client, options =>
        {
            options.ConnectionString = ensemble.ConnectionString;
            options.Servers = [];
            options.Chroot = "";
            options.Tls = false;
            options.RetryPause = options.MaxRetryPause = TestClients.RetryPause;
        });
    }
}
