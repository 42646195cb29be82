using Akka.Event;

namespace Akka.Zab.Sessions;

/// <summary>Logs at most one slow request per second for all of a member's clients. Thread-safe.</summary>
internal sealed class SlowLog(ILoggingAdapter log, TimeProvider time)
{
    private readonly RefusalLog _lines = new(log, time);

    /// <summary>Logs or counts a request, described in one sentence without a full stop.</summary>
    public void Note(FormattableString text) => _lines.Note(nameof(SlowLog), text, isWarning: true);
}
