namespace Akka.Zab.Pages.Clients;

/// <summary>Request rates, derived from two readings of the connections' counters.</summary>
/// <param name="AtMs">The time of the later reading.</param>
/// <param name="Counts">That reading, by connection number.</param>
/// <param name="PerSecond">The rates, rounded down so that heartbeats do not reorder idle clients.</param>
internal sealed record RequestRates(
    long AtMs, IReadOnlyDictionary<int, long> Counts, IReadOnlyDictionary<int, int> PerSecond)
{
    public const int MinIntervalMs = 500;

    /// <summary>An average over a longer time is not a current rate.</summary>
    public const int MaxIntervalMs = 15_000;

    public static RequestRates First(long atMs, IReadOnlyDictionary<int, long> counts) =>
        new(atMs, counts, new Dictionary<int, int>());

    /// <summary>Adds a reading, unless it is too early to improve on the known rates.</summary>
    public RequestRates Next(long atMs, IReadOnlyDictionary<int, long> counts)
    {
        if (PerSecond.Count > 0 && atMs - AtMs < 3 * MinIntervalMs) return this;
        return new RequestRates(atMs, counts, counts.ToDictionary(static one => one.Key, one =>
        {
            var before = Counts.GetValueOrDefault(one.Key);
            // A counter restarts when it overflows, and with the crst command.
            var requests = one.Value < before ? one.Value : one.Value - before;
            return int.CreateSaturating(requests * 1000 / Math.Max(MinIntervalMs, atMs - AtMs));
        }));
    }
}
