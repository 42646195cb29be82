using System.Diagnostics.CodeAnalysis;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Extensions;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers services whose work is shared among processes.</summary>
public static class ZabPartitionExtensions
{
    /// <summary>
    /// Adds a hosted service that runs once for each partition, in the process that owns it. Each instance has its own
    /// scope, in which <see cref="IPartition"/> provides the number and the fencing token.
    /// </summary>
    /// <remarks>
    /// A partition is released after its service has stopped. A service that fails is logged and created again with
    /// backoff; one that completes keeps its partition. If live workers use another count, the host fails. So does
    /// its start, if it has a different partitioned service with this path.
    /// </remarks>
    /// <typeparam name="T">The service: a <see cref="BackgroundService"/> or another hosted service.</typeparam>
    /// <param name="services">The services, which must include a client.</param>
    /// <param name="path">A znode used only by these workers, such as <c>/work</c>.</param>
    /// <param name="count">The number of partitions, from 1 to 50,000.</param>
    /// <param name="workerName">A unique name that survives a restart; null for the machine name.</param>
    /// <param name="gracePeriod">See <see cref="ZabPartitions.GracePeriod"/>; null for 15 s.</param>
    /// <param name="client">The name of the client; empty for the default client.</param>
    /// <exception cref="ArgumentException">The path, the count, the name or the grace period is invalid.</exception>
    public static IServiceCollection AddPartitionedService<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] T>(
        this IServiceCollection services, string path, int count, string? workerName = null,
        TimeSpan? gracePeriod = null, string client = "") where T : class, IHostedService
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(client);
        var settings = PartitionSettings.Create(path, workerName ?? Environment.MachineName, count);
        if (gracePeriod is { } grace)
            settings = settings with { GracePeriod = PartitionSettings.CheckDuration(grace, nameof(gracePeriod)) };
        services.TryAddScoped<ScopedPartition>();
        services.TryAddScoped<IPartition>(static scope => scope.GetRequiredService<ScopedPartition>());
        services.TryAddScoped<T>();
        services.TryAddSingleton<ServicePaths>();
        WebServerDrain.Register(services);
        return services.AddSingleton(all => ZabServiceCollectionExtensions.StoppedBeforeSession(
            all, client, new PartitionedService<T>(settings, all, client)));
    }
}
