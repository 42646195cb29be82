using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>The sessions of a recipe: either one client's, or a series in which the recipe continues after an expiry.</summary>
internal sealed class SessionSource
{
    // A connect function does not say that every server has failed. This is long enough to try a second server.
    public static readonly TimeSpan MinConnectTime = TimeSpan.FromSeconds(3);

    private readonly Func<CancellationToken, ValueTask<ZabClient>> _clients;
    private volatile ZabClient? _latest;

    public SessionSource(ZabClient zab)
    {
        ArgumentNullException.ThrowIfNull(zab);
        Only = _latest = zab;
        _clients = _ => ValueTask.FromResult(zab);
    }

    public SessionSource(Func<CancellationToken, ValueTask<ZabClient>> clients)
    {
        ArgumentNullException.ThrowIfNull(clients);
        _clients = clients;
    }

    /// <summary>The client of a source that has a single session; otherwise null.</summary>
    public ZabClient? Only { get; }

    /// <summary>True if another session follows one that has ended.</summary>
    public bool Renews => Only is null;

    /// <summary>The client of the latest attempt; null before the first.</summary>
    public ZabClient? Latest => _latest;

    /// <summary>Returns the current client, for a call that must not be repeated.</summary>
    public async ValueTask<ZabClient> GetAsync(CancellationToken cancellationToken) =>
        _latest = await _clients(cancellationToken).ConfigureAwait(false);

    /// <summary>Logs a failure that no caller sees.</summary>
    public void Warn(string text) => RecipeLog.Warn(_latest, text);

    /// <summary>Keeps a single client's session through outages, until the result is disposed.</summary>
    public IDisposable? Use() => Only?.Session.Outage.Use();

    /// <summary>Waits for a recipe's first load, which an outage ends like a call.</summary>
    public Task WaitForLoadAsync(Task loaded, string path, CancellationToken cancellationToken) =>
        Only?.WaitForAsync(loaded, path, cancellationToken) ?? loaded.WaitAsync(cancellationToken);

    /// <summary>Runs a call, and again in the next session if the session ends. Fails if no session can be opened.</summary>
    public Task<T> RunAsync<T>(Func<ZabClient, Task<T>> call, CancellationToken cancellationToken) =>
        Only is null ? RetryAsync(call, new RetryPolicy(RetryScope.Expiry), cancellationToken) : call(Only);

    /// <summary>Runs a wait, and starts it again in each new session, however long an outage lasts.</summary>
    public Task<T> WaitAsync<T>(
        Func<ZabClient, Task<T>> wait, CancellationToken cancellationToken, RetryScope scope = RetryScope.Transient) =>
        Only is null ? RetryAsync(wait, new RetryPolicy(scope), cancellationToken) : wait(Only);

    /// <summary>Runs a wait for a lock within one timeout for all sessions. The attempt gets the time left.</summary>
    /// <exception cref="OperationTimeoutException">The timeout has passed, and there is no session.</exception>
    public Task<T> AcquireAsync<T>(
        string path, TimeSpan timeout, TimeProvider time, Func<ZabClient, TimeSpan, Task<T>> attempt,
        CancellationToken cancellationToken)
    {
        return Renews && !Deadline.IsEndless(timeout)
            ? new TimedSessions(this, time, WhenUnreachableAsync).RunAsync(path, timeout, attempt, cancellationToken)
            : WaitAsync(zab => attempt(zab, timeout), cancellationToken);

        async Task<string> WhenUnreachableAsync(TimeSpan timeLeft, CancellationToken token)
        {
            await TimedSessions.DelayAsync(timeLeft > MinConnectTime ? timeLeft : MinConnectTime, time, token)
                .ConfigureAwait(false);
            return "";
        }
    }

    /// <summary>Repeats an attempt until it succeeds, or fails in a way that the policy does not retry.</summary>
    public Task<T> RetryAsync<T>(
        Func<ZabClient, Task<T>> attempt, RetryPolicy policy, CancellationToken cancellationToken) =>
        LoopAsync(
            zab =>
            {
                if (Renews) zab.Session.Outage.ExpectSuccessor();
                return attempt(zab);
            },
            policy, cancellationToken);

    /// <summary>Repeats an attempt that has no result.</summary>
    public Task RetryAsync(Func<ZabClient, Task> attempt, RetryPolicy policy, CancellationToken cancellationToken) =>
        RetryAsync(zab => WithResultAsync(attempt(zab)), policy, cancellationToken);

    /// <summary>Retries background work, and also restarts it when it completes. Returns when cancelled.</summary>
    public async Task RepeatAsync(
        Func<ZabClient, CancellationToken, Task> work, RetryPolicy policy, CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                await LoopAsync(zab => WithResultAsync(work(zab, cancellationToken)), policy, cancellationToken)
                    .ConfigureAwait(false);
                policy.Reset();
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Cancellation is the normal end.
        }
    }

    /// <summary>The one loop that follows a state. Yields its states, and starts again after each failure.</summary>
    /// <param name="follow">Yields the current state and every later one in one session.</param>
    /// <param name="policy">Decides which failures end the loop instead.</param>
    /// <param name="stop">Ends the loop.</param>
    public async IAsyncEnumerable<T> FollowAsync<T>(
        Func<ZabClient, CancellationToken, IAsyncEnumerable<T>> follow, FollowPolicy policy,
        [EnumeratorCancellation] CancellationToken stop)
    {
        using var use = Use();
        var isLoaded = false;
        var scope = RetryScope.Expiry;
        var retries = new RetryPolicy(() => scope)
        {
            Observe = policy.Observe,
            Report = policy.Report,
            ReportsOutages = policy.ReportsOutages,
            Time = policy.Time,
        };
        ZabClient? zab = null, ended = null;
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            var states = AttemptAsync().GetAsyncEnumerator(CancellationToken.None);
            await using var _ = states.ConfigureAwait(false);
            while (true)
            {
                try
                {
                    if (!await states.MoveNextAsync().ConfigureAwait(false)) yield break;
                }
                catch (Exception e) when (e is not OperationCanceledException || !stop.IsCancellationRequested)
                {
                    scope = policy.ScopeFor(e, isLoaded);
                    ended = await RecoverAsync(e, zab, ended, retries, stop).ConfigureAwait(false);
                    break;
                }
                isLoaded = true;
                retries.Reset();
                yield return states.Current;
            }
        }

        async IAsyncEnumerable<T> AttemptAsync()
        {
            zab = null;
            zab = await GetAsync(stop).ConfigureAwait(false);
            if (Renews) zab.Session.Outage.ExpectSuccessor();
            // The new session's server may be behind the previous one's. A read-only server refuses the sync.
            if (isLoaded) await zab.Persistent.SyncAsync(stop).ConfigureAwait(false);
            await foreach (var state in follow(zab, stop).WithCancellation(stop).ConfigureAwait(false))
                yield return state;
        }
    }

    /// <summary>Follows a state as a stream. An outage ends it only before the first item.</summary>
    public IAsyncEnumerable<T> WatchAsync<T>(
        Func<ZabClient, CancellationToken, IAsyncEnumerable<T>> watch, CancellationToken cancellationToken) =>
        FollowAsync(watch, FollowPolicy.Stream, cancellationToken);

    /// <summary>Like <see cref="FollowAsync"/>, but skips a state that has the version of the previous one.</summary>
    public async IAsyncEnumerable<T> WatchDistinctAsync<T, TVersion>(
        Func<ZabClient, CancellationToken, IAsyncEnumerable<T>> watch, Func<T, TVersion> versionOf,
        [EnumeratorCancellation] CancellationToken cancellationToken, FollowPolicy? policy = null)
    {
        (bool Exists, TVersion? Version) last = default;
        var states = FollowAsync(watch, policy ?? FollowPolicy.Stream, cancellationToken);
        await foreach (var state in states.ConfigureAwait(false))
        {
            var version = versionOf(state);
            if (last.Exists && EqualityComparer<TVersion>.Default.Equals(last.Version, version)) continue;
            last = (true, version);
            yield return state;
        }
    }

    private static async Task<bool> WithResultAsync(Task task)
    {
        await task.ConfigureAwait(false);
        return true;
    }

    private async Task<T> LoopAsync<T>(
        Func<ZabClient, Task<T>> attempt, RetryPolicy policy, CancellationToken cancellationToken)
    {
        ZabClient? ended = null;
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ZabClient? zab = null;
            try
            {
                zab = await GetAsync(cancellationToken).ConfigureAwait(false);
                return await attempt(zab).ConfigureAwait(false);
            }
            catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
            {
                ended = await RecoverAsync(e, zab, ended, policy, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Throws the failure of an attempt, or waits until the next one is due.</summary>
    /// <returns>The last client whose session is known to have ended.</returns>
    private async Task<ZabClient?> RecoverAsync(
        Exception failure, ZabClient? zab, ZabClient? ended, RetryPolicy policy, CancellationToken cancellationToken)
    {
        policy.Observe?.Invoke(failure);
        if (policy.IsFatal?.Invoke(failure) == true) ExceptionDispatchInfo.Throw(failure);
        var scope = policy.Scope;
        var isChrootMissing = zab is not null && RetryRules.DependsOnChroot(failure, scope)
            && await zab.ProbeMissingChrootAsync(cancellationToken).ConfigureAwait(false);
        var action = RetryRules.Decide(failure, scope, FateOf(zab, ended), isChrootMissing);
        if (action == RetryAction.Fail) ExceptionDispatchInfo.Throw(failure);
        if (action == RetryAction.NextSession) return zab;
        await policy.PauseAsync(failure, zab, _latest, cancellationToken).ConfigureAwait(false);
        return ended;
    }

    private SessionFate FateOf(ZabClient? zab, ZabClient? ended)
    {
        if (zab is null) return _latest is null ? SessionFate.NeverOpened : SessionFate.NotOpened;
        // A source that returns an ended client again has no further sessions.
        if (!Renews || zab == ended) return SessionFate.Last;
        return ZabSessions.IsAlive(zab) ? SessionFate.Alive : SessionFate.Ended;
    }
}
