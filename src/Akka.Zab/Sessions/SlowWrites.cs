using Akka.Zab.Metrics;

namespace Akka.Zab.Sessions;

/// <summary>Logs the slow writes of one Akka client. The client port times its requests itself.</summary>
/// <param name="limit">Writes that take at least this long are logged.</param>
/// <param name="stages">The timestamps of the member's recent batches.</param>
/// <param name="log">Logs one write per second for all clients.</param>
/// <param name="time">The clock of those timestamps.</param>
internal sealed class SlowWrites(TimeSpan limit, WriteStages stages, RefusalLog log, TimeProvider time)
{
    private readonly Dictionary<long, long> _submittedAt = [];

    /// <summary>Starts timing a write. Of writes that arrive together, the last is the slowest.</summary>
    public void Submitted(long requestId) => _submittedAt[requestId] = time.GetTimestamp();

    /// <summary>Logs a write if it was timed and slow.</summary>
    public void Answered(long requestId, long zxid, long sessionId)
    {
        if (!_submittedAt.Remove(requestId, out var submittedAt)) return;
        var now = time.GetTimestamp();
        var took = time.GetElapsedTime(submittedAt, now);
        if (took < limit) return;
        var waits = stages.Describe(zxid, submittedAt, now);
        log.Note(
            nameof(SlowWrites), $"A write of session 0x{sessionId:x} took {(long)took.TotalMilliseconds} ms{waits}",
            isWarning: true);
    }
}
