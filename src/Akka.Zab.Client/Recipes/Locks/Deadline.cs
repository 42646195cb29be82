namespace Akka.Zab.Client.Recipes;

/// <summary>
/// The timeout of one attempt to acquire something. It limits the wait for other clients, not the requests: a free lock is
/// granted however slow the link is. Requests are abandoned only after the timeout and a <see cref="ReconnectGrace"/>.
/// </summary>
internal sealed class Deadline : IDisposable
{
    // Timers cannot be set for much longer.
    private static readonly TimeSpan LongestDelay = TimeSpan.FromDays(24);

    private readonly Lock _lock = new();
    private readonly ClientSession? _session;
    private readonly CancellationTokenSource? _requests;
    private readonly CancellationTokenSource? _waits;
    private readonly ITimer? _timer;
    private ReconnectGrace? _grace;
    private TimeSpan _remaining;
    private volatile bool _isExpired;
    private bool _isDisposed;

    /// <summary>Creates a deadline that never expires; it need not be disposed.</summary>
    public Deadline(CancellationToken cancellationToken) => Token = WaitToken = cancellationToken;

    /// <param name="timeout">Infinite or <see cref="TimeSpan.MaxValue"/> for none. Other negative values count as zero.</param>
    /// <param name="time">The clock.</param>
    /// <param name="session">Its disconnect ends requests after the timeout; null to let them wait.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public Deadline(TimeSpan timeout, TimeProvider time, ClientSession? session, CancellationToken cancellationToken)
        : this(cancellationToken)
    {
        _session = session;
        if (IsEndless(timeout)) return;
        _remaining = timeout;
        _requests = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _waits = CancellationTokenSource.CreateLinkedTokenSource(_requests.Token);
        (Token, WaitToken) = (_requests.Token, _waits.Token);
        if (timeout > TimeSpan.Zero) _timer = ClientThreads.CreateTimer(time, Advance);
        Advance();
    }

    /// <summary>The token for requests: cancelled by the caller, or by an outage after the timeout.</summary>
    public CancellationToken Token { get; }

    /// <summary>The token for waiting on other clients: also cancelled by the timeout.</summary>
    public CancellationToken WaitToken { get; }

    /// <summary>True once the timeout has passed.</summary>
    public bool IsExpired => _isExpired;

    public bool HasTimeout => _waits is not null;

    public static bool IsEndless(TimeSpan timeout) =>
        timeout == Timeout.InfiniteTimeSpan || timeout == TimeSpan.MaxValue;

    /// <summary>Returns the result of an attempt, or throws if that is null.</summary>
    public static async Task<T> RequireAsync<T>(Task<T?> attempt, string name, TimeSpan timeout) where T : class =>
        await attempt.ConfigureAwait(false) ?? throw new TimeoutException(
            $"The lock \"{name}\" could not be taken within {timeout:c}, because someone else holds it.");

    /// <summary>Runs an attempt that returns null if it finds another holder after the timeout.</summary>
    /// <exception cref="OperationTimeoutException">The timeout has passed, and no server is connected.</exception>
    public static async Task<T?> RunAsync<T>(
        ZabClient zab, string path, TimeSpan timeout, TimeProvider time, Func<Deadline, Task<T?>> attempt,
        CancellationToken cancellationToken) where T : class
    {
        using var deadline = new Deadline(timeout, time, zab.Session, cancellationToken);
        try
        {
            return await attempt(deadline).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var reason = zab.Session.Reason is { } why ? $" ({why.TrimEnd('.')})" : "";
            throw new OperationTimeoutException(path).Because(
                $"No server was reachable when the timeout of {Math.Max(0, timeout.TotalSeconds):0.###} s ended{reason}, "
                + "so it is unknown whether another client holds the lock. Nothing was acquired; try again.");
        }
    }

    /// <summary>Awaits a wait that was started with <see cref="WaitToken"/>. Returns false if the timeout ended it.</summary>
    public async Task<bool> WithinAsync(Task waiting)
    {
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!waiting.IsCanceled) await waiting.ConfigureAwait(false);
        else Token.ThrowIfCancellationRequested();
        return !waiting.IsCanceled;
    }

    /// <summary>Waits for a cleanup unless <see cref="Token"/> is cancelled; then it continues in the background.</summary>
    public async Task FinishAsync(Task cleanup)
    {
        cleanup.Forget();
        await cleanup.WaitAsync(Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!cleanup.IsCompleted) _session?.CleanUp(cleanup);
        if (cleanup.IsFaulted) await cleanup.ConfigureAwait(false);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _timer?.Dispose();
            _grace?.Dispose();
        }
        _waits?.Dispose();
        _requests?.Dispose();
    }

    private void Advance()
    {
        lock (_lock)
        {
            if (_isDisposed) return;
            if (_remaining > TimeSpan.Zero)
            {
                var delay = _remaining < LongestDelay ? _remaining : LongestDelay;
                _remaining -= delay;
                _timer!.Change(delay, Timeout.InfiniteTimeSpan);
                return;
            }
            _isExpired = true;
            // Asynchronously, because neither the timer's thread nor the session's may run continuations.
            if (_session is not null) _grace = new ReconnectGrace(_session, () => _requests!.CancelAsync().Forget());
            _waits!.CancelAsync().Forget();
        }
    }
}
