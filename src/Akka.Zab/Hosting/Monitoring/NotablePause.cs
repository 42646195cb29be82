using Akka.Zab.Metrics;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>Selects the pauses to report. Short ones are common on busy machines, and mostly harmless.</summary>
internal static class NotablePause
{
    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(2);

    /// <summary>How long a resumed server may take to notice that it has lost its role.</summary>
    private static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(2);

    /// <summary>Returns the latest pause that was long, or after which this server stopped serving.</summary>
    public static PauseMonitor.Pause? Last(
        PauseMonitor.Pause[] pauses, IReadOnlyList<PeerEvent> events, TimeProvider time) =>
        Array.FindLast(pauses, pause =>
        {
            var ended = time.GetUtcNow() - time.GetElapsedTime(pause.EndedAt);
            return pause.Length >= LongPause || events.Any(one =>
                one.Kind is PeerEventKind.ServiceEnded or PeerEventKind.LeaderLost
                && one.At >= ended - pause.Length && one.At <= ended + Aftermath);
        });
}
