namespace Akka.Zab.Client;

/// <summary>
/// The client pings a third of the session timeout after its server has surely heard of it, and gives the server up after
/// another third without an answer. So a third is left to find another.
/// </summary>
internal sealed partial class ClientActor
{
    private sealed record Heartbeat;

    private bool _heard;

    // When the latest call was sent that has been answered since the last beat.
    private long? _answeredCallSentAt;

    private TimeSpan Third => TimeSpan.FromMilliseconds(Math.Max(1, _timeoutMs / 3));

    private void StartHeartbeat()
    {
        (_heard, _answeredCallSentAt) = (true, null);
        ScheduleHeartbeat(Third);
    }

    private void OnHeartbeat()
    {
        if (!_heard)
        {
            Lose("the server is silent");
            return;
        }
        // An answered call is as good as a ping. A ping is answered after the writes before it, so one that leaves too early
        // would cut short the time that a slow write has.
        var untilPing = _answeredCallSentAt is { } sentAt ? Third - _hub.Time.GetElapsedTime(sentAt) : TimeSpan.Zero;
        _answeredCallSentAt = null;
        if (untilPing > TimeSpan.Zero)
        {
            ScheduleHeartbeat(untilPing);
            return;
        }
        _heard = false;
        if (_login is null) Number(new Ping(), null);
        Send();
        ScheduleHeartbeat(Third);
    }

    // One by one: after a late beat the servers have the whole time to answer.
    private void ScheduleHeartbeat(TimeSpan after) => Timers.StartSingleTimer("heartbeat", new Heartbeat(), after);
}
