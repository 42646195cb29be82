namespace Akka.Zab.Client.Recipes;

/// <summary>Runs the health check of a service instance, which fails if it throws or does not return in time.</summary>
/// <param name="check">The application's check; it may block, and may ignore its token.</param>
/// <param name="interval">The interval between checks; infinite for a single check without a timeout.</param>
/// <param name="time">The clock.</param>
/// <param name="warn">Logs a failure.</param>
internal sealed class InstanceHealth(
    Func<CancellationToken, Task<bool>> check, TimeSpan interval, TimeProvider time, Action<string> warn)
{
    private const double LeastTimeoutMs = 3_000;

    private readonly List<Task> _hanging = [];
    private readonly FailureFilter _logged = new();
    private readonly TimeSpan _timeout = interval == Timeout.InfiniteTimeSpan
        ? interval
        : TimeSpan.FromMilliseconds(Math.Clamp(2 * interval.TotalMilliseconds, LeastTimeoutMs, int.MaxValue));

    private long _skipped;
    private volatile TaskCompletionSource _recheck = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Has an unhealthy instance checked before its next interval. Does not block.</summary>
    public void RequestRecheck() => _recheck.TrySetResult();

    /// <summary>Waits for a tick, or for a request of a recheck. For one caller at a time.</summary>
    public async Task WaitAsync(Task tick)
    {
        await Task.WhenAny(tick, _recheck.Task).Unwrap().ConfigureAwait(false);
        if (_recheck.Task.IsCompleted) _recheck = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Creates the timer at whose ticks the checks are due.</summary>
    public PeriodicTimer CreateTimer() => new(interval, time);

    /// <summary>Logs a failure to publish the result.</summary>
    public void Warn(string text) => warn(text);

    /// <summary>Returns true if the instance is healthy. For one caller at a time.</summary>
    public async Task<bool> CheckAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        // Each hanging check may hold a thread, so it doubles the number of intervals until the next.
        _hanging.RemoveAll(static task => task.IsCompleted);
        if (++_skipped < 1L << _hanging.Count) return false;
        _skipped = 0;
        using var timeout = new CancellationTokenSource(_timeout, time);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        // The check has its own source, because its callbacks may block too. Without a timer, that needs no disposal.
        var abandoned = new CancellationTokenSource();
        var checking = Task.Run(() => check(abandoned.Token), CancellationToken.None);
        checking.Forget();
        await ((Task)checking).WaitAsync(ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (checking.IsCompletedSuccessfully)
        {
            _logged.Reset();
            return await checking.ConfigureAwait(false);
        }
        _hanging.Add(checking);
        abandoned.CancelAsync().Forget();
        cancellationToken.ThrowIfCancellationRequested();
        var failure = checking.Exception?.InnerException ?? new TimeoutException("It did not return in time.");
        if (_logged.IsNew(failure)) warn($"A service instance's health check has failed: {failure.Message}");
        return false;
    }
}
