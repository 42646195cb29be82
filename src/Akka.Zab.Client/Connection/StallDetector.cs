namespace Akka.Zab.Client;

/// <summary>
/// Decides when a client that holds a lock leaves a server that does not answer. The <see cref="Heartbeat"/> would do
/// so only after the <see cref="SessionLease"/> has ended.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class StallDetector(TimeProvider time)
{
    // The slowest upload that is not taken for silence.
    private const double MinBytesPerSecond = 32 << 10;

    private long _heardAt = long.MinValue;

    // The request that was cut off last. It may have been slow itself, and its retries must not be cut off forever.
    private (Type Type, long Bytes)? _suspect;

    /// <summary>
    /// How long a server may be silent: a quarter of the session timeout. It may be holding the connection through an
    /// election, but no lease survives round trips of more than a quarter.
    /// </summary>
    public TimeSpan Limit { get; private set; }

    /// <summary>Records a new connection.</summary>
    public void Attached(TimeSpan sessionTimeout) => (Limit, _heardAt) = (sessionTimeout / 4, time.GetTimestamp());

    /// <summary>Records that something arrived from the server.</summary>
    public void Heard(long now) => _heardAt = now;

    /// <summary>Records a reply.</summary>
    public void Answered(in InFlight request, long now)
    {
        if (IsSuspect(request) && time.GetElapsedTime(request.SentAt, now) < Limit) _suspect = null;
    }

    /// <summary>The time until the next check; zero or less if the server has stalled.</summary>
    /// <param name="oldest">The oldest request in flight, which delays the replies to all others.</param>
    public TimeSpan TimeLeft(in InFlight oldest)
    {
        if (IsSuspect(oldest)) return Limit;
        var upload = TimeSpan.FromSeconds(oldest.Bytes / MinBytesPerSecond);
        var left = Limit + upload - time.GetElapsedTime(Math.Max(oldest.SentAt, _heardAt));
        return left < Limit ? left : Limit;
    }

    /// <summary>Records that the client has left its server while it waited for this request.</summary>
    public void CutOff(in InFlight oldest)
    {
        if (oldest.Request is not (Sync or Ping)) _suspect = (oldest.Request.GetType(), oldest.Bytes);
    }

    private bool IsSuspect(in InFlight request) =>
        _suspect is { } suspect && request.Request.GetType() == suspect.Type && request.Bytes >= suspect.Bytes / 2;
}
