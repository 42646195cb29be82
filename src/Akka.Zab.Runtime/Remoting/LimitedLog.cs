using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Rate-limits warnings that an unauthenticated peer can trigger at will: each kind is logged once a minute, and the number of
/// kinds is limited.
/// </summary>
internal sealed class LimitedLog(ILoggingAdapter log, TimeProvider time)
{
    private const int MaxKinds = 50;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> _written = [];
    private long _since = time.GetTimestamp();
    private int _suppressed;

    /// <summary>Writes a warning, unless one of this kind was written within the last minute.</summary>
    public void Warn(string kind, string text)
    {
        int suppressed;
        lock (_written)
        {
            if (time.GetElapsedTime(_since) >= Period)
            {
                _written.Clear();
                _since = time.GetTimestamp();
            }
            if (_written.Count >= MaxKinds || !_written.Add(kind))
            {
                _suppressed++;
                return;
            }
            (suppressed, _suppressed) = (_suppressed, 0);
        }
        if (suppressed == 0) log.Warning("{0}", text);
        else log.Warning("{0} ({1} earlier warnings were suppressed.)", text, suppressed);
    }
}
