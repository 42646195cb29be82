using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Akka.Zab.Hosting;

/// <summary>Shorter defaults for the timers of Akka.Cluster, each of which would add to a failover.</summary>
internal static class FailoverTimers
{
    private const string Cluster = """
        akka.cluster {
          gossip-interval = 250ms
          leader-actions-interval = 250ms
          unreachable-nodes-reaper-interval = 250ms
          periodic-tasks-initial-delay = 250ms
          retry-unsuccessful-join-after = 1s
        }
        """;

    /// <summary>The timers of the cluster tools, with Akka's defaults in seconds.</summary>
    private static readonly (string Section, string Key, int Akkas, string Ours)[] Tools =
    [
        ("akka.cluster.sharding", "retry-interval", 2, "400ms"),
        ("akka.cluster.singleton-proxy", "singleton-identification-interval", 1, "250ms"),
    ];

    /// <summary>Adds the timers that the application has not set, unless its node takes no part in evictions.</summary>
    public static void Apply(Settings settings, string systemName)
    {
        if (EvictionSettings.FindObstacle(settings.Config, systemName) is not null) return;
        // Akka.Hosting appends the tools' defaults to the application's own settings, where they hide any fallback.
        var own = settings.Setup.Get<BootstrapSetup>().Value.Config.Value;
        foreach (var (section, key, seconds, ours) in Tools)
        {
            var akkas = TimeSpan.FromSeconds(seconds);
            if (own.GetValue(section)?.GetObject() is { } values && own.GetTimeSpan($"{section}.{key}", akkas) == akkas)
                values.Items[key] = new HoconValue([new HoconLiteral { Value = ours }]);
        }
        settings.InjectTopLevelFallback(ConfigurationFactory.ParseString(Cluster));
    }
}
