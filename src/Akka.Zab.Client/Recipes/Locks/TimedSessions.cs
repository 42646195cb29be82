namespace Akka.Zab.Client.Recipes;

/// <summary>Runs a lock acquisition in as many sessions as its timeout allows.</summary>
/// <param name="source">The sessions.</param>
/// <param name="time">The clock.</param>
/// <param name="whenUnreachable">
/// Given the time that is left, completes with a reason when the wait for a session must end. That may be after the
/// timeout, so that a free lock is granted while a connection is being made.
/// </param>
internal sealed class TimedSessions(
    SessionSource source, TimeProvider time, Func<TimeSpan, CancellationToken, Task<string>> whenUnreachable)
{
    /// <summary>True for a failure to connect that ends the acquisition, although it could be retried.</summary>
    public Func<Exception, bool>? IsFatal { get; init; }

    /// <summary>Waits for a time of any length, which a timer cannot.</summary>
    public static Task DelayAsync(TimeSpan delay, TimeProvider time, CancellationToken cancellationToken) =>
        Task.Delay(delay.TotalMilliseconds > int.MaxValue ? Timeout.InfiniteTimeSpan : delay, time, cancellationToken);

    /// <param name="name">The lock's name, for the error.</param>
    /// <param name="timeout">Infinite or <see cref="TimeSpan.MaxValue"/> for none.</param>
    /// <param name="attempt">Waits in one session, for the time that is left.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OperationTimeoutException">No server could be reached.</exception>
    public Task<T> RunAsync<T>(
        string name, TimeSpan timeout, Func<ZabClient, TimeSpan, Task<T>> attempt, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        return new SessionSource(token => OpenAsync(name, TimeLeft(), token))
            .RunAsync(zab => attempt(zab, TimeLeft()), cancellationToken);

        TimeSpan TimeLeft()
        {
            if (Deadline.IsEndless(timeout)) return TimeSpan.MaxValue;
            var elapsed = time.GetElapsedTime(started);
            return timeout > elapsed ? timeout - elapsed : TimeSpan.Zero;
        }
    }

    private async ValueTask<ZabClient> OpenAsync(string name, TimeSpan timeLeft, CancellationToken cancellationToken)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Exception? last = null;
        // A connection attempt is shared, so it may have used most of its time before this call.
        var policy = new RetryPolicy(RetryScope.Transient) { IsFatal = IsFatal, Observe = failure => last = failure };
        var attempt = new ConnectAttempt();
        var connecting = attempt.RunAsync(token => source.RetryAsync(Task.FromResult, policy, token), done.Token);
        if (connecting.IsCompleted) return await connecting.ConfigureAwait(false);
        connecting.Forget();
        try
        {
            var outage = whenUnreachable(timeLeft, done.Token);
            await Task.WhenAny(connecting, outage).ConfigureAwait(false);
            if (connecting.IsCompleted) return await connecting.ConfigureAwait(false);
            var reason = await outage.ConfigureAwait(false) is { Length: > 0 } known
                ? known
                : last?.Message ?? attempt.Reason;
            throw new OperationTimeoutException().Because(
                $"No server could be reached, so it is unknown who holds the lock \"{name}\". {reason}".TrimEnd());
        }
        finally
        {
            await done.CancelAsync().ConfigureAwait(false);
        }
    }
}
