using Akka.Zab.Health;
using Akka.Zab.Protocol;
using Akka.Zab.Replica;

namespace Akka.Zab.Hosting;

/// <summary>Warns of the limits of a replica that concern all of its clients.</summary>
internal static class ReplicaWarnings
{
    public static IEnumerable<ServerWarning> Of(ReplicaStatus replica)
    {
        if (100.0 * replica.WatchBytes / replica.MaxWatchBytes >= DataFindings.NearlyFullPercent)
        {
            yield return new(
                "Watches are at or near their memory limit",
                "Watches that do not fit are refused. Use fewer, or raise akka.zab.memory.max-watches.");
        }
        if (replica.SequencesNearOverflow > 0)
        {
            yield return new(
                "A sequence counter is near or past its overflow",
                "An overflow breaks the order of locks and queues. The log names the znode.");
        }
    }
}
