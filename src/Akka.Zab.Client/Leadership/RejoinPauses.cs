using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>Decides how long a candidate stays out of its election after a term, or after a failure to join.</summary>
/// <remarks>
/// One bad request must not make a singleton unavailable, so a term that ended with an exception in a handler has only
/// a short pause. An instance that fails at every request must not spin, so those pauses are earned by leading, or by
/// handling a request. The term and the election's loop call this class in turn.
/// </remarks>
internal sealed class RejoinPauses
{
    public static readonly TimeSpan Short = TimeSpan.FromMilliseconds(100);
    public static readonly TimeSpan First = TimeSpan.FromSeconds(1), Longest = TimeSpan.FromSeconds(8);

    /// <summary>The time as leader that earns one short pause.</summary>
    private static readonly TimeSpan Price = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan MaxCredit = 4 * Price;

    private readonly RetryBackoff _backoff = new(First, Longest);
    private TimeSpan _credit = MaxCredit;
    private int _hasThrown;

    /// <summary>Records that a handler's exception ends the current term. Any thread may call this.</summary>
    public void NoteException() => Volatile.Write(ref _hasThrown, 1);

    /// <summary>Records that the failed instance had handled a request.</summary>
    public void NoteProgress() => _credit = MaxCredit;

    /// <summary>True if the next term would get a short pause too, so that it may inherit the requests.</summary>
    /// <remarks>Otherwise the retries of a bad request would pile up during long pauses, and end every term.</remarks>
    /// <param name="term">How long the failed instance has led.</param>
    public bool AllowsAnotherFailure(TimeSpan term) => _credit + term >= 2 * Price;

    /// <summary>Returns the next pause.</summary>
    /// <param name="term">How long the candidate has led; zero if it could not join.</param>
    public TimeSpan After(TimeSpan term)
    {
        if (term > Longest) _backoff.Reset();
        if (Interlocked.Exchange(ref _hasThrown, 0) == 0) return _backoff.Next();
        _credit += term;
        if (_credit >= MaxCredit)
        {
            _credit = MaxCredit;
            _backoff.Reset();
        }
        if (_credit >= Price)
        {
            _credit -= Price;
            return Short;
        }
        // The proxies buffer the bad request's retries during a long pause, so the next term fails at once too.
        _credit = Price;
        return _backoff.Next();
    }
}
