using Akka.Zab.Metrics;

namespace Akka.Zab.History;

/// <summary>The history's clock, and the receivers of its measurements.</summary>
/// <param name="Time">Measures appends and snapshots.</param>
/// <param name="Metrics">The member's metrics.</param>
/// <param name="WithoutPauses">Subtracts the pauses of the process, which are not the journal's fault.</param>
/// <param name="OnSlowness">Receives how long appends take while all are slow, and zero afterwards.</param>
internal sealed record HistoryServices(
    TimeProvider Time, MemberMetrics Metrics, Func<TimeSpan, TimeSpan> WithoutPauses, Action<TimeSpan> OnSlowness)
{
    /// <summary>Receives the last zxid that the journal holds, at the start and after each write.</summary>
    public Action<long>? OnDurable { get; init; }

    public static HistoryServices Unmonitored(TimeProvider time) => new(time, MemberMetrics.None, t => t, _ => { });
}
