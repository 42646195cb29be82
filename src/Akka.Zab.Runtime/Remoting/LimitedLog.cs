using Akka.Event;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Warnings that a stranger can cause as often as he likes: each kind is written once a minute, with how many were left
/// out, and no more than some kinds.
/// </summary>
internal sealed class LimitedLog(ILoggingAdapter log, TimeProvider time)
{
    private const int MostKinds = 50;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> _written = [];
    private long _since = time.GetTimestamp();
    private int _leftOut;

    /// <summary>Writes a warning, unless one of this kind was written within the last minute.</summary>
    public void Warn(string kind, string text)
    {
        int leftOut;
        lock (_written)
        {
            if (time.GetElapsedTime(_since) >= Period)
            {
                _written.Clear();
                _since = time.GetTimestamp();
            }
            if (_written.Count >= MostKinds || !_written.Add(kind))
            {
                _leftOut++;
                return;
            }
            (leftOut, _leftOut) = (_leftOut, 0);
        }
        if (leftOut == 0) log.Warning("{0}", text);
        else log.Warning("{0} ({1} similar warnings before this one were left out.)", text, leftOut);
    }
}
