using System.Runtime.CompilerServices;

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

    /// <summary>
    /// Yields the items of a stream that is restarted in each session. An outage ends it only before the first item.
    /// </summary>
    public async IAsyncEnumerable<T> WatchAsync<T>(
        Func<ZabClient, CancellationToken, IAsyncEnumerable<T>> watch, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var hasYielded = false;
        var policy = RetryPolicy.AfterFirstLoad(() => hasYielded);
        ZabClient? current = null;
        while (await RetryAsync(OpenAsync, policy, cancellationToken).ConfigureAwait(false) is { } items)
        {
            await using var _ = items.ConfigureAwait(false);
            hasYielded = true;
            while (true)
            {
                yield return items.Current;
                try
                {
                    if (!await items.MoveNextAsync().ConfigureAwait(false)) yield break;
                    policy.Reset();
                }
                catch (ZabException e)
                {
                    var action = RetryRules.Decide(e, policy.Scope, FateOf(current, null), isChrootMissing: false);
                    if (action == RetryAction.Fail) throw;
                    if (action == RetryAction.Retry)
                        await policy.PauseAsync(e, current, null, cancellationToken).ConfigureAwait(false);
                    break;
                }
            }
        }

        // Returns the stream at its first item; null if it has none.
        async Task<IAsyncEnumerator<T>?> OpenAsync(ZabClient zab)
        {
            current = zab;
            // The new session's server may be behind the previous one's.
            if (hasYielded) await zab.SyncAsync(cancellationToken).ConfigureAwait(false);
            var items = watch(zab, cancellationToken).GetAsyncEnumerator(cancellationToken);
            var hasItem = false;
            try
            {
                hasItem = await items.MoveNextAsync().ConfigureAwait(false);
                return hasItem ? items : null;
            }
            finally
            {
                if (!hasItem) await items.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Like <see cref="WatchAsync"/>, but skips a state that has the version of the previous one.</summary>
    public async IAsyncEnumerable<T> WatchDistinctAsync<T, TVersion>(
        Func<ZabClient, CancellationToken, IAsyncEnumerable<T>> watch, Func<T, TVersion> versionOf,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (bool Exists, TVersion? Version) last = default;
        await foreach (var state in WatchAsync(watch, cancellationToken).ConfigureAwait(false))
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
                policy.Observe?.Invoke(e);
                if (policy.IsFatal?.Invoke(e) == true) throw;
                var scope = policy.Scope;
                var isChrootMissing = zab is not null && RetryRules.DependsOnChroot(e, scope)
                    && await zab.ProbeMissingChrootAsync(cancellationToken).ConfigureAwait(false);
                var action = RetryRules.Decide(e, scope, FateOf(zab, ended), isChrootMissing);
                if (action == RetryAction.Fail) throw;
                if (action == RetryAction.NextSession) ended = zab;
                else await policy.PauseAsync(e, zab, _latest, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private SessionFate FateOf(ZabClient? zab, ZabClient? ended)
    {
        if (zab is null) return _latest is null ? SessionFate.NeverOpened : SessionFate.NotOpened;
        // A source that returns an ended client again has no further sessions.
        if (!Renews || zab == ended) return SessionFate.Last;
        return ZabSessions.IsAlive(zab) ? SessionFate.Alive : SessionFate.Ended;
    }
}
