using Akka.Event;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Sessions;

/// <summary>Logs the slow requests of all of a member's clients under one limit. Thread-safe.</summary>
internal sealed class SlowLog(ILoggingAdapter log, TimeProvider time)
{
    private readonly LimitedLog _lines = new(log, time)
    {
        FirstInterval = TimeSpan.FromSeconds(1),
        MaxInterval = TimeSpan.FromMinutes(1),
    };

    /// <summary>Logs or counts a request, described in one sentence without a full stop.</summary>
    public void Note(FormattableString text) => _lines.Warn(nameof(SlowLog), $"{FormattableString.Invariant(text)}.");
}
