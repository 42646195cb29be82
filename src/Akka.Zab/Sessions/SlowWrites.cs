using Akka.Zab.Metrics;

namespace Akka.Zab.Sessions;

/// <summary>Logs the slow writes of one connection.</summary>
/// <param name="limit">Writes that take at least this long are logged.</param>
/// <param name="stages">The timestamps of the member's recent batches.</param>
/// <param name="log">Logs one write per second for all clients.</param>
/// <param name="time">The clock of those timestamps.</param>
internal sealed class SlowWrites(TimeSpan limit, WriteStages stages, SlowLog log, TimeProvider time)
{
    private readonly Dictionary<long, long> _submittedAt = [];

    /// <summary>Starts timing a write. Of writes that arrive together, the last is the slowest.</summary>
    public void Submitted(long requestId) => _submittedAt[requestId] = time.GetTimestamp();

    /// <summary>Stops timing an answered write without logging it.</summary>
    public void Forget(long requestId) => _submittedAt.Remove(requestId);

    /// <summary>Logs the oldest unanswered write if it is slow, because the next connection starts at zero.</summary>
    public void ConnectionEnded(long sessionId)
    {
        if (_submittedAt.Count == 0) return;
        var waited = time.GetElapsedTime(_submittedAt.Values.Min());
        if (waited < limit) return;
        var cause = stages.HasLeader ? "" : ". This server has no leader";
        Log(sessionId, $"had waited {(long)waited.TotalMilliseconds} ms when its connection ended{cause}");
    }

    /// <summary>Logs a write if it was timed and slow.</summary>
    public void Answered(long requestId, long zxid, long sessionId)
    {
        if (!_submittedAt.Remove(requestId, out var submittedAt)) return;
        var now = time.GetTimestamp();
        var took = time.GetElapsedTime(submittedAt, now);
        if (took < limit) return;
        Log(sessionId, $"took {(long)took.TotalMilliseconds} ms{stages.Describe(zxid, submittedAt, now)}");
    }

    private void Log(long sessionId, string what) => log.Note($"A write of session 0x{sessionId:x} {what}");
}
