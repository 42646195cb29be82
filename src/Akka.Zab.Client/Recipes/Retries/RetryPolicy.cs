namespace Akka.Zab.Client.Recipes;

/// <summary>The settings and the state of one run of the retry loop in <see cref="SessionSource"/>.</summary>
/// <param name="scope">Returns the failures to retry, which may be more after a first load.</param>
internal sealed class RetryPolicy(Func<RetryScope> scope)
{
    private readonly FailureFilter _reported = new();

    public RetryPolicy(RetryScope scope) : this(() => scope)
    {
    }

    public RetryScope Scope => scope();

    /// <summary>Ends the loop for a reason of the caller's own, such as a deadline or a failure of user code.</summary>
    public Func<Exception, bool>? IsFatal { get; init; }

    /// <summary>Receives every failure, retried or not, except the loop's cancellation.</summary>
    public Action<Exception>? Observe { get; init; }

    /// <summary>
    /// Receives each kind of retried failure once until <see cref="Reset"/>, but no expiry. Without this and
    /// <see cref="Observe"/>, they go to the <see cref="RecipeLog"/>.
    /// </summary>
    public Action<Exception>? Report { get; init; }

    /// <summary>True to report also that no server is reachable, which a host's connection monitor logs.</summary>
    public bool ReportsOutages { get; init; }

    /// <summary>The clock of the pauses; null for the client's.</summary>
    public TimeProvider? Time { get; init; }

    public RetryBackoff Backoff { get; init; } = new();

    /// <summary>Records progress: pauses start again with the shortest, and failures are reported again.</summary>
    public void Reset()
    {
        Backoff.Reset();
        _reported.Reset();
    }

    /// <summary>Reports a failure that will be retried, and waits until the next attempt is due.</summary>
    /// <param name="failure">The failure.</param>
    /// <param name="zab">The attempt's client; null if no session could be opened.</param>
    /// <param name="previous">An earlier client, whose log serves in that case.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task PauseAsync(Exception failure, ZabClient? zab, ZabClient? previous, CancellationToken cancellationToken)
    {
        if (failure is not SessionExpiredException && _reported.IsNew(failure)) ReportNew(failure, zab ?? previous);
        return Backoff.WaitAsync(Time ?? zab?.Session.Time ?? TimeProvider.System, cancellationToken);
    }

    private void ReportNew(Exception failure, ZabClient? zab)
    {
        if (Report is null && Observe is null)
            RecipeLog.Warn(zab, $"An Akka.Zab recipe retries after a failure: {failure.Message}");
        else if (ReportsOutages || failure is not OperationTimeoutException)
            Report?.Invoke(failure);
    }
}
