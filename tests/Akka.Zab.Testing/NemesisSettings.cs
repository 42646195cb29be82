namespace Akka.Zab.Testing;

/// <summary>How the nemesis departs from the shipped settings, apart from what its seed chooses.</summary>
public static class NemesisSettings
{
    /// <summary>
    /// For every round. The checks need the whole transaction log, the workload has znodes with a time to live, and
    /// snapshots, reaping and backups have to happen within a minute.
    /// </summary>
    public const string Round = """
        akka.zab {
          history-on-disk = 8GiB
          extended-types = on
          snapshot.every-transactions = 500
          container.check-interval = 1s
          backup.every = 10s
        }
        """;

    /// <summary>For random faults, which should exceed <c>sync-limit</c> and session timeouts too.</summary>
    public const string ShortTimers = "akka.zab { tick-time = 400ms, init-limit = 25 }";

    /// <summary>For the short run of the server loss test, which sessions and held connections outlast.</summary>
    public const string LongTimeouts = "akka.zab { sessions.hold = 60s, session-timeout.max = 1h }";

    public static readonly TimeSpan ShortStableAfter = TimeSpan.FromSeconds(10);

    /// <summary>Akka's resolver and gossip at half their times. Servers get the nodes' failure detector.</summary>
    public static readonly string ShortCluster = $$"""
        akka.cluster {
          split-brain-resolver { stable-after = {{ShortStableAfter.Seconds}}s, lease-majority.release-after = 20s }
          failure-detector { heartbeat-interval = 1s, acceptable-heartbeat-pause = 3s }
          gossip-interval = 500ms
          leader-actions-interval = 500ms
        }
        """;
}
