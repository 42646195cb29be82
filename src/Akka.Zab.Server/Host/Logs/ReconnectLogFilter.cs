using Akka.Event;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>
/// Keeps each of Akka.Remote's lines about a failed connection once a minute. A leader contacts an absent member every
/// second, and each attempt logs three of them.
/// </summary>
internal sealed class ReconnectLogFilter(TimeProvider time) : LogFilterBase
{
    const int MaxRemembered = 1000;

    static readonly TimeSpan _period = TimeSpan.FromMinutes(1);

    static readonly string[] _prefixes =
        ["AssociationError [", "Tried to associate with unreachable remote address", "Removing receive buffers for"];

    readonly HashSet<string> _logged = [];
    long _since = time.GetTimestamp();

    public override LogFilterType FilterType => LogFilterType.Content;

    public override LogFilterDecision ShouldKeepMessage(LogEvent content, string? expandedMessage = null)
    {
        var text = $"{content.Message}";
        if (!Array.Exists(_prefixes, prefix => text.StartsWith(prefix, StringComparison.Ordinal)))
            return LogFilterDecision.Keep;
        lock (_logged)
        {
            if (time.GetElapsedTime(_since) >= _period || _logged.Count >= MaxRemembered)
            {
                _logged.Clear();
                _since = time.GetTimestamp();
            }
            return _logged.Add(text) ? LogFilterDecision.Keep : LogFilterDecision.Drop;
        }
    }
}
