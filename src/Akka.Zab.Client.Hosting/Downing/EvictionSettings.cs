using Akka.Cluster;
using Akka.Cluster.SBR;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Util;
using Akka.Zab.Client;

namespace Akka.Zab.Hosting;

/// <summary>The settings of a node that lets the ensemble decide who is downed.</summary>
internal static class EvictionSettings
{
    public const string Roles = "akka.cluster.roles";

    private const string ProviderKey = "akka.cluster.downing-provider-class";

    private static readonly string OurProvider = typeof(ZabDowningProvider).TypeQualifiedName();

    /// <summary>
    /// Adds the role, the leases and the downing provider. Later settings may still rule evictions out, so the running
    /// node asks <see cref="FindObstacle"/>.
    /// </summary>
    public static AkkaConfigurationBuilder AddEviction(this AkkaConfigurationBuilder builder)
    {
        var provider = builder.Configuration.GetOrElse(Config.Empty).GetString(ProviderKey);
        if (provider is null || Type.GetType(provider) == typeof(SplitBrainResolverProvider))
            builder.AddHocon($"{ProviderKey} = \"{OurProvider}\"", HoconAddMode.Prepend);
        return builder.AddRole(ClusterNames.EvictingRole).AddLeaseDefaults()
            .WithExtensions(typeof(EvictingNode.Provider));
    }

    public static AkkaConfigurationBuilder AddRole(this AkkaConfigurationBuilder builder, string role)
    {
        var roles = builder.Configuration.GetOrElse(Config.Empty).GetStringList(Roles, []).Append(role).Distinct();
        return builder.AddHocon($"{Roles} = {HoconText.Of(roles)}", HoconAddMode.Prepend);
    }

    /// <summary>Returns the provider that ours hides: Akka's resolver, unless the settings append another.</summary>
    public static Type HiddenProvider(Config config, string systemName)
    {
        for (var layer = config; layer is not null; layer = layer.Fallback)
        {
            if (layer.GetString(ProviderKey) is not { } name || name == OurProvider) continue;
            var chosen = ConfigurationFactory.ParseString($"{ProviderKey} = {HoconText.Of(name)}").WithFallback(config);
            return new ClusterSettings(chosen, systemName).DowningProviderType;
        }
        return typeof(SplitBrainResolverProvider);
    }

    /// <summary>Returns what in a node's final settings rules evictions out; null if nothing does.</summary>
    public static string? FindObstacle(Config config, string systemName)
    {
        var settings = new ClusterSettings(config, systemName);
        var provider = settings.DowningProviderType;
        if (provider != typeof(ZabDowningProvider)
            || (provider = HiddenProvider(config, systemName)) != typeof(SplitBrainResolverProvider))
        {
            return $"its settings name the downing provider {provider.Name}";
        }
        if (config.GetString($"{ClusterMembers.Resolver}.active-strategy") is var strategy
            && !ClusterMembers.KeepMajority.Equals(strategy, StringComparison.OrdinalIgnoreCase))
        {
            return $"its settings name the strategy {strategy}";
        }
        if (LeaseDefaults.Keys.FirstOrDefault(key => !LeaseDefaults.IsOurs(config.GetString(key))) is { } lease)
            return $"{lease} does not name the ensemble's lease";
        return settings.Roles.Contains(ClusterNames.EvictingRole)
            ? null
            : $"a later setting of {Roles} has removed the role {ClusterNames.EvictingRole}";
    }
}
