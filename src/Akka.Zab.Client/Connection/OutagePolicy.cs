using System.Collections.Concurrent;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client;

/// <summary>
/// Decides what happens when no server was reachable for the session timeout. Servers that were down themselves still
/// have the session, so a client that recipes use keeps it, and only ends its calls. Any other client expires.
/// </summary>
/// <remarks>
/// In a kept session, no expiry cleans up after a recipe. So a step that must not stop halfway runs on
/// <see cref="ZabClient.Persistent"/>, and its caller waits for it through this class.
/// </remarks>
internal sealed class OutagePolicy
{
    private const string AnyPath = "";

    private readonly ConcurrentDictionary<string, Task> _cleanups = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Task, bool> _handOvers = new();
    private volatile TaskCompletionSource<ErrorReply> _overdue = NewSignal();
    private volatile CancellationTokenSource _callFailed = new();
    private volatile bool _hasSuccessor;
    private volatile bool _hasFailedCall;
    private bool _isKept;
    private int _users;
    private GivenUpSession? _givenUp;

    /// <summary>True if <see cref="TakeGivenUp"/> has a session to return.</summary>
    public bool HasGivenUp => Volatile.Read(ref _givenUp) is not null;

    /// <summary>Records that only the client's clock has ended the session.</summary>
    public void GiveUp(GivenUpSession session) => Volatile.Write(ref _givenUp, session);

    /// <summary>Returns that session to the first caller; otherwise null.</summary>
    public GivenUpSession? TakeGivenUp() => Interlocked.Exchange(ref _givenUp, null);

    /// <summary>Completes when no recipe has a znode to move from the given-up session to the next.</summary>
    public Task HandedOver => Task.WhenAll(_handOvers.Keys);

    /// <summary>Delays <see cref="HandedOver"/> until a task has completed.</summary>
    public void ExpectHandOver(Task handOver)
    {
        _handOvers[handOver] = true;
        handOver.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(() => _handOvers.TryRemove(handOver, out _));
    }

    /// <summary>Records that the client's owner opens another session after this one, so it is never kept.</summary>
    public void ExpectSuccessor() => _hasSuccessor = true;

    /// <summary>
    /// Registers a callback for the next call that fails in a kept session. The application may take that failure for
    /// the end of the session, and wait in a new one for what this one holds.
    /// </summary>
    /// <param name="callback">Must not block or throw: it may run on the session's thread.</param>
    public CancellationTokenRegistration OnFailedCall(Action callback) =>
        _callFailed.Token.UnsafeRegister(static state => ((Action)state!)(), callback);

    /// <summary>Marks the session as used by a recipe, until the result is disposed.</summary>
    public IDisposable Use()
    {
        Interlocked.Increment(ref _users);
        return new User(this);
    }

    /// <summary>
    /// True to keep the session. A kept session stays so between two steps of a recipe, unless a call has failed: the
    /// application may then have dropped the client, whose ephemeral znodes must not stay forever.
    /// </summary>
    public bool TryKeep() =>
        _isKept = !_hasSuccessor && (Volatile.Read(ref _users) > 0 || (_isKept && !_hasFailedCall));

    /// <summary>Ends the current waits. Called repeatedly while the session is kept.</summary>
    public void EndWaits(ErrorReply reason, bool hasFailedCall)
    {
        if (hasFailedCall) CallFailed();
        Interlocked.Exchange(ref _overdue, NewSignal()).SetResult(reason);
    }

    public void Reconnected() => (_isKept, _hasFailedCall) = (false, false);

    /// <summary>Waits for a step as long as a call waits. The step itself continues.</summary>
    /// <exception cref="SessionExpiredException">The outage is longer than the session timeout.</exception>
    public async Task WaitAsync(Task step, string path, CancellationToken cancellationToken)
    {
        var waiting = step.WaitAsync(cancellationToken);
        if (await RaceAsync(waiting).ConfigureAwait(false) is not { } reason) return;
        waiting.Forget();
        CallFailed();
        throw reason.ToException(path);
    }

    /// <summary>Waits for a cleanup as long as a call waits; then it continues in the background.</summary>
    public async Task FinishAsync(Task cleanup)
    {
        if (await RaceAsync(cleanup).ConfigureAwait(false) is not null) Defer(cleanup);
    }

    /// <summary>Lets a cleanup continue in the background, as one of the <see cref="Cleanups"/>.</summary>
    /// <param name="cleanup">The cleanup.</param>
    /// <param name="path">The only path at which its znode is in the way; null if it may block any recipe.</param>
    public void Defer(Task cleanup, string? path = null)
    {
        cleanup.Forget();
        // WhenAny drops the cleanup's failure, which is not that of a later caller.
        var (key, ended) = (path ?? AnyPath, Task.WhenAny(cleanup));
        var all = _cleanups.AddOrUpdate(key, ended, (_, earlier) => Task.WhenAll(earlier, ended));
        all.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(() => _cleanups.TryRemove(new(key, all)));
    }

    /// <summary>Completes when the deferred cleanups have ended, so that their znodes are out of the way.</summary>
    public Task Cleanups => Task.WhenAll(_cleanups.Values);

    /// <summary>Like <see cref="Cleanups"/>, without those that concern only other paths.</summary>
    public Task CleanupsFor(string path) => Task.WhenAll(
        _cleanups.GetValueOrDefault(AnyPath, Task.CompletedTask),
        _cleanups.GetValueOrDefault(path, Task.CompletedTask));

    /// <summary>Awaits a step and returns null, or returns the error with which calls have ended first.</summary>
    public async Task<ErrorReply?> RaceAsync(Task step)
    {
        var overdue = _overdue.Task;
        await Task.WhenAny(step, overdue).ConfigureAwait(false);
        if (!step.IsCompleted) return await overdue.ConfigureAwait(false);
        await step.ConfigureAwait(false);
        return null;
    }

    private void CallFailed()
    {
        _hasFailedCall = true;
        Interlocked.Exchange(ref _callFailed, new CancellationTokenSource()).Cancel();
    }

    private static TaskCompletionSource<ErrorReply> NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private sealed class User(OutagePolicy policy) : IDisposable
    {
        private int _isDisposed;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDisposed, 1) == 0) Interlocked.Decrement(ref policy._users);
        }
    }
}
