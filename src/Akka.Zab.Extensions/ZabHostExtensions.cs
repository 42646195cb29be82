using Akka.Zab.Extensions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.Hosting;

/// <summary>Adds a client, and configuration from its ensemble, to an application.</summary>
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

    /// <summary>
    /// Adds configuration from the ensemble, like <c>Configuration.AddZab</c>, with the servers, TLS, credentials and
    /// chroot of a client. Call it after the client is added and configured.
    /// </summary>
    /// <remarks>
    /// The source has its own session, and reads the client's options once, now. Services that those options depend on
    /// are created an additional time for that.
    /// </remarks>
    /// <param name="builder">The application.</param>
    /// <param name="path">The root of the subtree, below the client's chroot.</param>
    /// <param name="optional">Whether the application starts even if the values cannot be loaded.</param>
    /// <param name="configure">Sets further options, such as the format; null for none.</param>
    /// <param name="client">The name of the client; empty for the default client.</param>
    /// <exception cref="ArgumentException">The path is malformed.</exception>
    /// <exception cref="OptionsValidationException">The client's options are invalid.</exception>
    /// <exception cref="InvalidOperationException">
    /// There is no such client with a connection string, or required values cannot be loaded.
    /// </exception>
    public static IHostApplicationBuilder AddZabConfiguration(
        this IHostApplicationBuilder builder, string path, bool optional = false,
        Action<ZabConfigurationOptions>? configure = null, string client = "")
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(path);
        ArgumentNullException.ThrowIfNull(client);
        // The container is not disposed of, because it would dispose of the application's configuration.
        var zab = builder.Services.BuildServiceProvider().GetService<IOptionsFactory<ZabOptions>>()?.Create(client);
        if (string.IsNullOrWhiteSpace(zab?.ConnectionString))
        {
            var add = client.Length == 0 ? "AddZabClient" : $"AddKeyedZabClient(\"{client}\")";
            throw new InvalidOperationException(
                $"{nameof(AddZabConfiguration)} needs a client with a connection string. "
                + (builder.Services.HasZabClient(client)
                    ? "This client takes its servers from the actor system, which starts after the configuration. "
                        + "Set its ConnectionString, or pass the servers to builder.Configuration.AddZab."
                    : $"Before it, call {add}."));
        }
        builder.Configuration.AddZab(source =>
        {
            (source.ConnectionString, source.ClientOptions) = (zab.ConnectionString, zab.ToClientOptions());
            (source.Path, source.Optional) = (path, optional);
            configure?.Invoke(source);
        });
        return builder;
    }
}
