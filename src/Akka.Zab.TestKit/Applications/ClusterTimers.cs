using System.Globalization;
using Akka.Configuration;

namespace Akka.Zab.TestKit;

/// <summary>Scales the timers of a node whose ensemble decides who is downed.</summary>
/// <remarks>
/// Only waits that follow a fault are shortened. Sessions and heartbeats keep timeouts that a healthy host does not
/// meet, because the test's faults end the sessions and inform the failure detectors.
/// </remarks>
internal static class ClusterTimers
{
    private const int Scale = 20;
    private const string Pause = "akka.cluster.failure-detector.acceptable-heartbeat-pause";
    private const string Margin = "akka.cluster.down-removal-margin";
    private const string DownAll = "akka.cluster.split-brain-resolver.down-all-when-unstable";

    /// <summary>The least time for which a host may miss heartbeats, in milliseconds.</summary>
    private const int MinPause = 15_000;

    /// <summary>Each timer with Akka's default, and the least that scaling makes of it, in milliseconds.</summary>
    private static readonly (string Key, int Default, int Minimum)[] Timers =
    [
        ("akka.remote.retry-gate-closed-for", 5000, 200),
        ("akka.cluster.seed-node-timeout", 5000, 1000),
        ("akka.cluster.periodic-tasks-initial-delay", 1000, 100),
        ("akka.cluster.gossip-interval", 1000, 100),
        ("akka.cluster.leader-actions-interval", 1000, 100),
        ("akka.cluster.unreachable-nodes-reaper-interval", 1000, 100),
        ("akka.cluster.split-brain-resolver.stable-after", 20_000, 1000),
        ("akka.cluster.singleton.lease-retry-interval", 5000, 250),
        ("akka.cluster.singleton-proxy.singleton-identification-interval", 1000, 100),
        ("akka.cluster.sharding.lease-retry-interval", 5000, 250),
        ("akka.cluster.sharding.retry-interval", 2000, 250),
        ("akka.cluster.sharding.shard-failure-backoff", 10_000, 500),
    ];

    /// <summary>Returns the settings to put in front of a node's configuration.</summary>
    public static IEnumerable<string> Of(Config config)
    {
        foreach (var (key, standard, minimum) in Timers) yield return Scaled(key, standard, minimum);
        if (config.GetString(Margin) is not (null or "off" or "false" or "no")) yield return Scaled(Margin, 0, 1000);
        // Akka derives this from stable-after, and would down all nodes if a busy machine delayed its resolver.
        if (config.GetString(DownAll) is null or "on") yield return $"{DownAll} = 15s";
        if (config.GetTimeSpan(Pause, TimeSpan.Zero).TotalMilliseconds < MinPause) yield return Line(Pause, MinPause);

        string Scaled(string key, int standard, int minimum)
        {
            var time = config.GetTimeSpan(key, TimeSpan.FromMilliseconds(standard)).TotalMilliseconds;
            return Line(key, Math.Min(time, Math.Max(time / Scale, minimum)));
        }
    }

    private static string Line(string key, double milliseconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{key} = {milliseconds:0}ms");
}
