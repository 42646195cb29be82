using Akka.Event;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>
/// Passes Akka.NET's events to the <see cref="ServerLog"/>. Akka.NET calls it from its default logger actor, and
/// directly while the actor system starts or stops.
/// </summary>
internal sealed class AkkaLogger : MinimalLogger
{
    protected override void Log(object message)
    {
        if (message is not LogEvent line) return;
        try
        {
            if (Filter.ShouldTryKeepMessage(line, out _)) ServerLog.Own.Write(line);
        }
        catch (FormatException e)
        {
            // The logger actor does not survive an exception.
            ServerLog.Own.Error($"A log entry of {line.LogSource} could not be formatted.", e);
        }
    }
}
