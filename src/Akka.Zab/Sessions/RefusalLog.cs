using Akka.Event;

namespace Akka.Zab.Sessions;

/// <summary>
/// Logs refused clients with rate limiting, because clients retry: the first refusal of a kind is logged immediately,
/// and further ones within a second are only counted. Thread-safe.
/// </summary>
/// <param name="log">The log to write to.</param>
/// <param name="time">The clock.</param>
internal sealed class RefusalLog(ILoggingAdapter log, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (long At, int More)> _last = [];

    /// <summary>Records a refusal.</summary>
    /// <param name="kind">The key by which refusals are grouped.</param>
    /// <param name="text">The client and the reason, as one sentence without a full stop.</param>
    /// <param name="isWarning">True if the operator needs to act.</param>
    public void Note(string kind, FormattableString text, bool isWarning = false)
    {
        int more;
        lock (_lock)
        {
            var now = time.GetTimestamp();
            if (_last.TryGetValue(kind, out var last) && time.GetElapsedTime(last.At, now) < Pause)
            {
                _last[kind] = last with { More = last.More + 1 };
                return;
            }

            more = last.More;
            _last[kind] = (now, 0);
        }

        var others = more == 0 ? "" : $" This has happened {more} more times since the last such line.";
        if (isWarning) log.Warning("{0}.{1}", FormattableString.Invariant(text), others);
        else log.Info("{0}.{1}", FormattableString.Invariant(text), others);
    }
}
