using Akka.Zab.Client.Transport;

namespace Akka.Zab.Client;

/// <summary>
/// Infers the request limit of Apache ZooKeeper, which announces none and closes the connection at a larger request.
/// Recipes repeat a write that was lost, so without a refusal they would break every connection.
/// </summary>
internal sealed class OversizeRequests(TimeProvider time)
{
    // The limit may have been raised, so a single loss proves nothing, and even several may be a network's fault.
    private const int MaxLosses = 3;

    private static readonly TimeSpan RefusalTime = TimeSpan.FromMinutes(1);

    private int _losses;
    private int _lostSize;
    private long _lostAt;

    /// <summary>Records the requests of a lost connection whose server had announced no limit.</summary>
    public void OnLost(IEnumerable<InFlight> requests)
    {
        var first = requests.FirstOrDefault(static sent => sent.Bytes > ErrorDetails.DefaultRequestLimit);
        if (first.Call is null) return;
        (_losses, _lostSize, _lostAt) = (_losses + 1, WireRequests.MaxSize(first.Request), time.GetTimestamp());
    }

    public void OnAnswered(Request request)
    {
        if (_losses > 0 && WireRequests.MaxSize(request) >= _lostSize) _losses = 0;
    }

    /// <summary>Returns the refusal of a request as large as those that keep being lost; null for any other.</summary>
    public ErrorReply? RefusalOf(Request request) =>
        _losses >= MaxLosses && time.GetElapsedTime(_lostAt) < RefusalTime
        && WireRequests.MaxSize(request) is var size && size >= _lostSize
            ? ErrorDetails.TooLarge(size, limit: null)
            : null;
}
