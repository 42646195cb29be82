using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;
using Microsoft.Extensions.Configuration;

namespace Akka.Zab.Extensions;

/// <summary>A source of configuration that is in the ensemble.</summary>
/// <param name="options">Where.</param>
internal sealed class ZabConfigurationSource(ZabConfigurationOptions options) : IConfigurationSource
{
    public IConfigurationProvider Build(IConfigurationBuilder builder)
    {
        if (options.Connect is null && string.IsNullOrWhiteSpace(options.ConnectionString))
            throw Missing(nameof(options.ConnectionString), "such as host1:2181,host2:2181");
        if (options.Path.Length == 0) throw Missing(nameof(options.Path), "the znode that the configuration is in");
        Paths.Check(options.Path);
        if (options.Connect is null) Client.Transport.ConnectString.Parse(options.ConnectionString!);
        var client = options.Connect is null ? ClientOptions().Snapshot() : null;
        return new ZabConfigurationProvider(options, (onUnreachable, token) => options.Connect?.Invoke(token)
            ?? ZabClient.ConnectAsync(
                options.ConnectionString!, client! with { OnUnreachable = onUnreachable }, token));
    }

    /// <summary>With an end of the search before that of the waiting, so that what keeps it from ending well is known.</summary>
    private ZabClientOptions ClientOptions()
    {
        var client = options.ClientOptions ?? new ZabClientOptions();
        var patience = options.LoadTimeout * 0.8;
        return patience > TimeSpan.Zero && client.ConnectTimeout > patience ? client with { ConnectTimeout = patience } : client;
    }

    private static ArgumentException Missing(string property, string meaning) =>
        new($"{nameof(ZabConfigurationOptions)}.{property} is missing: {meaning}.");
}
