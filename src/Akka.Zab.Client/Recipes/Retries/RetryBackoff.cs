namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The pauses of one retry loop, which double up to a limit. They have no jitter, because reconnects already spread
/// clients out; see <see cref="Backoff"/>. Not thread-safe.
/// </summary>
/// <param name="first">The first pause.</param>
/// <param name="longest">The limit; at least <paramref name="first"/>.</param>
internal sealed class RetryBackoff(TimeSpan first, TimeSpan longest)
{
    private TimeSpan? _last;

    /// <summary>Creates the backoff of recipes and hosted services: from 200 ms to 1 s.</summary>
    public RetryBackoff() : this(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1))
    {
    }

    /// <summary>Records a failure, and returns the pause before the next attempt.</summary>
    public TimeSpan Next()
    {
        _last = _last is not { } last ? first : last < longest / 2 ? last * 2 : longest;
        return _last.Value;
    }

    /// <summary>Records a failure, and waits until the next attempt is due.</summary>
    public Task WaitAsync(TimeProvider time, CancellationToken cancellationToken) =>
        Task.Delay(Next(), time, cancellationToken);

    /// <summary>Records a success, after which the pauses start again with the first.</summary>
    public void Reset() => _last = null;
}
