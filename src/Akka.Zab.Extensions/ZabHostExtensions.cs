using Akka.Zab.Extensions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds a client that is configured by one of the application's connection strings.</summary>
public static class ZabHostExtensions
{
    private const string Section = "Zab";

    /// <summary>
    /// Adds a client, like <c>Services.AddZabClient</c>, for the servers in <c>ConnectionStrings:NAME</c>. The other
    /// <see cref="ZabOptions"/> are bound from the optional section <c>Zab</c>.
    /// </summary>
    /// <param name="builder">The application.</param>
    /// <param name="connectionName">The name of the connection string, such as <c>zab</c>.</param>
    /// <param name="configure">Sets options after binding; null for none.</param>
    /// <returns>The options builder. The application fails to start if the connection string is missing.</returns>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    public static OptionsBuilder<ZabOptions> AddZabClient(
        this IHostApplicationBuilder builder, string connectionName, Action<ZabOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        var configuration = builder.Configuration;
        var options = builder.Services.AddZabClient(configuration.GetSection(Section))
            .Configure(all => all.ConnectionString = configuration.GetConnectionString(connectionName))
            .Validate(
                static all => !string.IsNullOrWhiteSpace(all.ConnectionString),
                $"ConnectionStrings:{connectionName} is missing: name the servers, such as host1:2181,host2:2181.");
        return configure is null ? options : options.Configure(configure);
    }
}
