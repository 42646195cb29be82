using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>The state of a <see cref="ZabPresence"/>.</summary>
/// <param name="IsThere">True if the znode exists.</param>
/// <param name="Failure">
/// Why the last attempt to create the znode failed; null if it exists or nothing has failed. The attempt is retried.
/// </param>
public sealed record PresenceState(bool IsThere, Exception? Failure);

/// <summary>
/// An ephemeral znode that is recreated after its session ends or after it is deleted, like Curator's
/// <c>PersistentNode</c>.
/// </summary>
/// <remarks>
/// If the path is taken, such as by a previous run of this process, the znode is created once it is free. Every failure
/// is reported in the states, and retried within one second. After an outage of Akka.Zab servers that outlasts the
/// session, the znode moves to the next session in one transaction, so a group never shows it as gone.
/// </remarks>
public sealed class ZabPresence : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _updateLock = new(1);
    private readonly Task _loop;
    private ListingHandOver? _handOver;
    private volatile byte[] _data;
    private volatile StateEntry _current = new(new PresenceState(false, null), null);
    private int _disposed;

    /// <summary>Creates the znode as soon as there is a session, and whenever it is missing.</summary>
    /// <param name="clients">
    /// Returns a client with a live session: <see cref="ZabSessions.GetAsync"/>, or in a .NET host
    /// <c>IZabClientProvider.GetAsync</c>.
    /// </param>
    /// <param name="path">
    /// The znode's absolute path. Missing ancestors are created, and deleted some time after their last use.
    /// </param>
    /// <param name="data">Its data; null for none.</param>
    /// <param name="time">The clock; null for the system clock.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or is the root.</exception>
    public ZabPresence(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, byte[]? data = null,
        TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(clients);
        Path = Paths.Check(path);
        _data = [.. data ?? []];
        var policy = new RetryPolicy(RetryScope.All)
        {
            // An ended session is not reported as a failure, because a new one is opened.
            Observe = failure => Publish(new PresenceState(false, failure is SessionExpiredException ? null : failure)),
            IsFatal = static failure => failure is ObjectDisposedException,
            Time = time ?? TimeProvider.System,
        };
        _loop = Task.Run(() => RunAsync(new SessionSource(clients), policy));
    }

    /// <summary>The znode's path.</summary>
    public string Path { get; }

    /// <summary>True if the znode exists, as far as this client knows.</summary>
    public bool IsThere => _current.State.IsThere;

    /// <summary>Yields the current state, then every change, until this object or its sessions are disposed.</summary>
    /// <param name="cancellation">Ends the stream.</param>
    /// <exception cref="OperationCanceledException">The stream was cancelled. No other exception is thrown.</exception>
    public async IAsyncEnumerable<PresenceState> ReadStatesAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        for (var entry = _current; entry is not null;)
        {
            yield return entry.State;
            entry = await entry.Next.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until the znode exists, even through an outage or while another session owns the path.</summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ZabException">
    /// The servers rejected the credentials, or the znode because of its size, an ACL or a missing chroot. Retries
    /// continue in the background.
    /// </exception>
    /// <exception cref="ArgumentException">The connection string is malformed.</exception>
    /// <exception cref="ObjectDisposedException">This object or its sessions have been disposed.</exception>
    public Task WhenThereAsync(CancellationToken cancellation = default) => WaitForZnodeAsync(IsRefusal, cancellation);

    /// <summary>Changes the data of the current znode, and of those that are created later.</summary>
    /// <param name="data">The data; null for none.</param>
    /// <param name="cancellation">Cancels the wait, but not the change.</param>
    /// <returns>A task that completes when the znode exists with the new data.</returns>
    /// <exception cref="ConnectionLossException">The data may have been changed; it is safe to retry.</exception>
    /// <exception cref="OperationTimeoutException">No session could be opened; the data is unchanged.</exception>
    /// <exception cref="ZabException">The servers rejected the data; it is unchanged.</exception>
    /// <exception cref="ObjectDisposedException">This object or its sessions have been disposed.</exception>
    public Task SetDataAsync(byte[]? data, CancellationToken cancellation = default)
    {
        var setting = SetInTurnAsync([.. data ?? []]);
        setting.Forget();
        return setting.WaitAsync(cancellation);
    }

    /// <summary>Deletes the znode, and stops recreating it.</summary>
    /// <remarks>
    /// While disconnected, waits for a reconnect or for the end of the session, which also deletes it.
    /// </remarks>
    /// <exception cref="NoAuthException">
    /// The ACLs do not allow this client to delete the znode; it remains until the session ends.
    /// </exception>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var last = _current;
        if (last.State.IsThere) Publish(new PresenceState(false, null));
        _current.End();
        _stop.Dispose();
        if (last.Znode is not var (zab, created, _)) return;
        await zab.Session.Outage.FinishAsync(new OwnedZnode(zab, Path, created).DeleteAsync()).ConfigureAwait(false);
    }

    private async Task RunAsync(SessionSource source, RetryPolicy policy)
    {
        try
        {
            await source.RepeatAsync(CreateAndWatchAsync, policy, _stop.Token).ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The last state has the reason.
            _current.End();
        }
        finally
        {
            _handOver?.Dispose();
        }
    }

    /// <summary>Creates the znode, and waits until it is gone.</summary>
    private async Task CreateAndWatchAsync(ZabClient zab, CancellationToken cancellation)
    {
        var data = _data;
        long created;
        try
        {
            // Not cancellable, because disposal must know whether there is a znode to delete.
            created = await TryMoveAsync(zab, data).ConfigureAwait(false) ?? await OwnedZnode.CreateAsync(
                zab, Path, data, MissingParents.CreateContainers, CancellationToken.None).ConfigureAwait(false);
        }
        catch (NodeExistsException e)
        {
            // The znode may belong to a previous run of this process, until that session expires.
            Publish(new PresenceState(false, e));
            await foreach (var other in zab.WatchZnodeAsync(Path, rechecks: false, cancellation).ConfigureAwait(false))
                if (!other.Exists) break;
            return;
        }
        _handOver = new ListingHandOver(zab, Path, created);
        Publish(new PresenceState(true, null), new Znode(zab, created, data));
        await WaitUntilGoneAsync(zab, created, cancellation).ConfigureAwait(false);
        Publish(new PresenceState(false, null));
    }

    private async Task<long?> TryMoveAsync(ZabClient zab, byte[] data)
    {
        if (_handOver is null) return null;
        var created = await _handOver.TryMoveAsync(zab, data).ConfigureAwait(false);
        _handOver.Dispose();
        _handOver = null;
        return created;
    }

    /// <summary>Retries a refused watch alone, because another create would wait behind this znode.</summary>
    private Task WaitUntilGoneAsync(ZabClient zab, long created, CancellationToken cancellation)
    {
        var attempts = 0;
        var policy = new RetryPolicy(RetryScope.All) { IsFatal = static failure => failure is SessionExpiredException };
        return new SessionSource(zab.Persistent).RetryAsync(WatchAsync, policy, cancellation);

        async Task WatchAsync(ZabClient client)
        {
            // While the watch is refused, only a plain read shows a deletion.
            if (attempts++ > 0
                && (await client.ExistsAsync(Path, false, cancellation).ConfigureAwait(false))?.CreatedZxid != created)
                return;
            var states = client.WatchZnodeAsync(Path, rechecks: false, cancellation);
            await foreach (var there in states.ConfigureAwait(false))
                if (there.Stat?.CreatedZxid != created) return;
        }
    }

    private void Publish(PresenceState state, Znode? znode = null)
    {
        var before = _current;
        if (before.State == state && znode is null) return;
        _current = new StateEntry(state, znode);
        before.Follow(_current);
    }

    /// <summary>True for a failure that retries do not cure.</summary>
    internal static bool IsRefusal(Exception failure) =>
        failure is NoNodeException || RetryRules.EndsConnecting(failure, isFirst: true);

    /// <summary>Waits for the znode, or for the next failure that the caller does not want to wait out.</summary>
    private async Task<StateEntry> WaitForZnodeAsync(Func<Exception, bool> endsWaiting, CancellationToken cancellation)
    {
        for (var entry = _current; entry is not null;)
        {
            if (entry.Znode is not null) return entry;
            entry = await entry.Next.WaitAsync(cancellation).ConfigureAwait(false);
            if (entry?.State.Failure is { } failure && endsWaiting(failure)) ExceptionDispatchInfo.Throw(failure);
        }
        throw new ObjectDisposedException(nameof(ZabPresence));
    }

    private async Task SetInTurnAsync(byte[] data)
    {
        ObjectDisposedException.ThrowIf(_disposed != 0, this);
        await _updateLock.WaitAsync().ConfigureAwait(false);
        var before = _data;
        try
        {
            _data = data; // Znodes created from now on get the new data.
            while (!await TrySetAsync(data).ConfigureAwait(false))
            {
                // The znode was deleted, and its replacement may have been created with the old data.
            }
        }
        catch
        {
            _data = before;
            throw;
        }
        finally
        {
            _updateLock.Release();
        }
    }

    /// <summary>Sets the data of the current znode; false if it has been deleted.</summary>
    private async Task<bool> TrySetAsync(byte[] data)
    {
        var there = await WaitForZnodeAsync(
            static failure => failure is OperationTimeoutException or not ZabException || IsRefusal(failure),
            CancellationToken.None).ConfigureAwait(false);
        var znode = there.Znode!;
        // Empty arrays are all one object, so they do not show that the znode was created for this call.
        if (data.Length > 0 && ReferenceEquals(znode.Data, data)) return true;
        try
        {
            await new OwnedZnode(znode.Client, Path, znode.CreatedZxid).SetDataAsync(data, CancellationToken.None)
                .ConfigureAwait(false);
            return true;
        }
        catch (ZabException e)
            when (e is NoNodeException || (e is SessionExpiredException && !ZabSessions.IsAlive(znode.Client)))
        {
            await there.Next.ConfigureAwait(false);
            return false;
        }
    }

    /// <summary>The znode that this object created.</summary>
    private sealed record Znode(ZabClient Client, long CreatedZxid, byte[] Data);

    /// <summary>An entry in the linked list of states.</summary>
    private sealed class StateEntry(PresenceState state, Znode? znode)
    {
        private readonly TaskCompletionSource<StateEntry?> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public PresenceState State => state;

        public Znode? Znode => znode;

        /// <summary>The next state; null after disposal.</summary>
        public Task<StateEntry?> Next => _next.Task;

        public void Follow(StateEntry next) => _next.SetResult(next);

        public void End() => _next.TrySetResult(null);
    }
}
