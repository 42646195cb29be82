using Akka.Zab.Client.Transport;
using static System.FormattableString;
using static Akka.Zab.Client.ErrorDetails;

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

    /// <summary>Returns the error of a lost request that may have caused the loss, and so is not repeated.</summary>
    public static ErrorReply? ErrorOf(InFlight lost, int? announcedLimit) => !IsSuspect(lost, announcedLimit) ? null
        : new ErrorReply(lost.Request.IsRepeatable ? ZabError.MarshallingError : ZabError.ConnectionLoss)
        {
            Detail = (lost.Request.IsRepeatable ? "" : "The request may or may not have been done. ")
                + Invariant($"The connection was lost after a request of {lost.Bytes:N0} bytes. ZooKeeper closes it ")
                + Invariant($"if a request exceeds jute.maxbuffer, {DefaultRequestLimit:N0} bytes by default."),
        };

    /// <summary>Records the requests of a lost connection.</summary>
    public void OnLost(IEnumerable<InFlight> requests, int? announcedLimit)
    {
        if (requests.FirstOrDefault(sent => IsSuspect(sent, announcedLimit)) is not { Call: not null } first) return;
        (_losses, _lostSize, _lostAt) = (_losses + 1, WireRequests.MaxSize(first.Request), time.GetTimestamp());
    }

    public void OnAnswered(Request request)
    {
        if (_losses > 0 && WireRequests.MaxSize(request) >= _lostSize) _losses = 0;
    }

    /// <summary>Returns the refusal of a request as large as those that keep being lost; null for any other.</summary>
    public ErrorReply? RefusalOf(Request request, int? announcedLimit) =>
        announcedLimit is null && _losses >= MaxLosses && time.GetElapsedTime(_lostAt) < RefusalTime
        && WireRequests.MaxSize(request) is var size && size >= _lostSize
            ? TooLarge(size, limit: null)
            : null;

    private static bool IsSuspect(InFlight lost, int? limit) => limit is null && lost.Bytes > DefaultRequestLimit;
}
