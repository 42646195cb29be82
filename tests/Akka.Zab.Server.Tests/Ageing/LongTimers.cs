namespace Akka.Zab.Server.Tests.Ageing;

/// <summary>Every setting, ours or Akka.NET's, whose default is a minute or more.</summary>
internal static class LongTimers
{
    /// <summary>The values in <see cref="AgeingTests"/>, which wait for the first and longest of them.</summary>
    public static IReadOnlyDictionary<string, string> Shrunk { get; } = new Dictionary<string, string>
    {
        ["akka.remote.quarantine-after-silence"] = "10s",
        ["akka.remote.prune-quarantine-marker-after"] = "10s",
        ["akka.remote.initial-system-message-delivery-timeout"] = "5s",
        ["akka.remote.transport-failure-detector.acceptable-heartbeat-pause"] = "10s",
        ["akka.cluster.prune-gossip-tombstones-after"] = "5s",
        ["akka.log-dead-letters-suspend-duration"] = "2s",
        ["akka.persistence.snapshot-store-plugin-fallback.circuit-breaker.reset-timeout"] = "2s",
        ["akka.zab.history.retention"] = "4s",
        ["akka.zab.backup.every"] = "2s",
        ["akka.zab.backup.keep-for"] = "4s",
        ["akka.zab.admin.snapshot-interval"] = "2s",
        ["akka.zab.container.check-interval"] = "1s",
        ["akka.zab.container.max-never-used"] = "2s",
        ["akka.zab.journal.circuit-breaker.call-timeout"] = "10s",
        ["akka.zab.journal.recovery-event-timeout"] = "10s",
        ["akka.zab.snapshots.circuit-breaker.call-timeout"] = "10s",
    };

    /// <summary>The settings of parts of Akka.NET that neither a server nor a client runs.</summary>
    public static IReadOnlyList<string> Unused { get; } =
    [
        "akka.io.dns.inet-address.cache-cleanup-interval",
        "akka.reliable-delivery.producer-controller.event-sourced-durable-queue.cleanup-unused-after",
        "akka.reliable-delivery.work-pulling.producer-controller.internal-ask-timeout",
    ];

    public static string Hocon => string.Join('\n', Shrunk.Select(timer => $"{timer.Key} = {timer.Value}"));
}
