using Akka.Zab.Extensions;

namespace Microsoft.Extensions.Configuration;

/// <summary>Adds configuration sources that read from the ensemble.</summary>
public static class ZabConfigurationExtensions
{
    /// <summary>
    /// Adds the values of a subtree or of a JSON znode, and reloads them on change. The last values stay in effect
    /// while disconnected.
    /// </summary>
    /// <param name="builder">The configuration.</param>
    /// <param name="configure">Sets the options.</param>
    /// <exception cref="ArgumentException">A required option is missing; the message names it.</exception>
    public static IConfigurationBuilder AddZab(
        this IConfigurationBuilder builder, Action<ZabConfigurationOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        var options = new ZabConfigurationOptions();
        configure(options);
        return builder.Add(new ZabConfigurationSource(options));
    }

    /// <summary>Adds the values of a subtree, and reloads them on change.</summary>
    /// <param name="builder">The configuration.</param>
    /// <param name="connectionString">Such as <c>host1:2181,host2:2181/app</c>.</param>
    /// <param name="path">The root of the subtree.</param>
    /// <param name="optional">Whether the application starts even if the values cannot be loaded.</param>
    /// <exception cref="ArgumentException">An argument is malformed; the message names it.</exception>
    public static IConfigurationBuilder AddZab(
        this IConfigurationBuilder builder, string connectionString, string path, bool optional = false) =>
        builder.AddZab(options =>
        {
            options.ConnectionString = connectionString;
            options.Path = path;
            options.Optional = optional;
        });
}
