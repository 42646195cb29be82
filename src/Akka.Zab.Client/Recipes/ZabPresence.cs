using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;

namespace Akka.Zab.Client.Recipes;

/// <summary>Whether the znode of a <see cref="ZabPresence"/> is there.</summary>
/// <param name="IsThere">Whether it is.</param>
/// <param name="Failure">
/// Why it could not be created; null if it is there, and while nothing has gone wrong. It is tried again.
/// </param>
public sealed record PresenceState(bool IsThere, Exception? Failure);

/// <summary>
/// An ephemeral znode that comes back: with the next session when one has ended, and when somebody has deleted it.
/// Curator's <c>PersistentNode</c> does this.
/// </summary>
/// <remarks>
/// If the name is taken, by an earlier run of the same process or by somebody else, it is created when it is free. What
/// goes wrong passes or not; it is told in the states, and tried again after a second.
/// </remarks>
public sealed class ZabPresence : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly SemaphoreSlim _one = new(1);
    private readonly TimeProvider _time;
    private readonly Task _keeping;
    private volatile byte[] _data;
    private volatile Moment _now = new(new PresenceState(false, null), null);
    private int _disposed;

    /// <summary>Creates the znode as soon as there is a session, and whenever it is missing.</summary>
    /// <param name="clients">
    /// Gives a client whose session is alive: <see cref="ZabSessions.GetAsync"/>, or in a .NET host
    /// <c>IZabClientProvider.GetAsync</c>.
    /// </param>
    /// <param name="path">
    /// The znode's absolute path. What is missing above it is created, and gone some time after its last use.
    /// </param>
    /// <param name="data">Its data; null for none.</param>
    /// <param name="time">The clock; null for the system's.</param>
    /// <exception cref="ArgumentException">The path is not absolute, or the root.</exception>
    public ZabPresence(
        Func<CancellationToken, ValueTask<ZabClient>> clients, string path, byte[]? data = null,
        TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(clients);
        Path = Paths.Check(path);
        _data = [.. data ?? []];
        _time = time ?? TimeProvider.System;
        _keeping = Task.Run(() => ZabSessions.RepeatAsync(clients, StayAsync, IsPassing, Pause, _time, _stop.Token));
    }

    /// <summary>The znode's path.</summary>
    public string Path { get; }

    /// <summary>Whether the znode is there, as far as this client has heard.</summary>
    public bool IsThere => _now.State.IsThere;

    /// <summary>
    /// Whether it is there: as it is now, and then every change, none left out, until this is disposed of.
    /// </summary>
    /// <param name="cancellation">Ends the reading.</param>
    /// <exception cref="OperationCanceledException">It was cancelled. It throws nothing else.</exception>
    public async IAsyncEnumerable<PresenceState> ReadStatesAsync(
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        for (var moment = _now; moment is not null;)
        {
            yield return moment.State;
            moment = await moment.Next.WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until the znode is there: through an outage, and while another session has the name.</summary>
    /// <param name="cancellation">Stops the waiting.</param>
    /// <exception cref="ZabException">
    /// The servers refuse it, for its size, its ACL or a missing chroot. It is still tried again in the background.
    /// </exception>
    /// <exception cref="ObjectDisposedException">This has been disposed of.</exception>
    public Task WhenThereAsync(CancellationToken cancellation = default) => ThereAsync(IsRefusal, cancellation);

    /// <summary>Changes the data, of the znode that is there and of those that follow.</summary>
    /// <param name="data">The data; null for none.</param>
    /// <param name="cancellation">Stops the waiting; it is changed nevertheless.</param>
    /// <returns>Done when a znode is there that has the data.</returns>
    /// <exception cref="ConnectionLossException">The data may have been changed: call it again.</exception>
    /// <exception cref="OperationTimeoutException">No session could be opened; the data stays as it was.</exception>
    /// <exception cref="ZabException">The servers refuse it; the data stays as it was.</exception>
    /// <exception cref="ObjectDisposedException">This has been disposed of.</exception>
    public Task SetDataAsync(byte[]? data, CancellationToken cancellation = default)
    {
        var setting = SetInTurnAsync([.. data ?? []]);
        setting.Forget();
        return setting.WaitAsync(cancellation);
    }

    /// <summary>Deletes the znode, for good.</summary>
    /// <remarks>
    /// If the connection is broken, it waits for the next one, or for the end of the session, which deletes it, too.
    /// </remarks>
    /// <exception cref="NoAuthException">
    /// The ACLs do not let this client delete it: it stays until the session ends.
    /// </exception>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _stop.CancelAsync().ConfigureAwait(false);
        await _keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var last = _now;
        if (last.State.IsThere) Tell(new PresenceState(false, null));
        _now.End();
        _stop.Dispose();
        if (last.Znode is { } znode)
            await NameHold.DeleteOwnAsync(znode.Client, Path, znode.CreatedZxid).ConfigureAwait(false);
    }

    /// <summary>Creates the znode, and waits until it is gone.</summary>
    private async Task StayAsync(ZabClient zab, CancellationToken cancellation)
    {
        var data = _data;
        long created;
        try
        {
            // Not cancelled: whoever ends this has to know what there is to delete.
            created = await NameHold.CreateAsync(zab, Path, data, CancellationToken.None).ConfigureAwait(false);
        }
        catch (NodeExistsException e)
        {
            // Perhaps by an earlier run of this process, until that session ends.
            Tell(new PresenceState(false, e));
            await foreach (var other in zab.WatchDataAsync(Path, cancellation).ConfigureAwait(false))
                if (!other.Exists) break;
            return;
        }
        Tell(new PresenceState(true, null), new Znode(zab, created, data));
        await foreach (var there in zab.WatchDataAsync(Path, cancellation).ConfigureAwait(false))
            if (there.Stat?.CreatedZxid != created) break;
        Tell(new PresenceState(false, null));
    }

    private bool IsPassing(Exception failure)
    {
        // A session that has ended is no failure: the next one is on its way.
        Tell(new PresenceState(false, failure is SessionExpiredException ? null : failure));
        return failure is not ObjectDisposedException;
    }

    private void Tell(PresenceState state, Znode? znode = null)
    {
        var before = _now;
        if (before.State == state && znode is null) return;
        _now = new Moment(state, znode);
        before.Follow(_now);
    }

    private static bool IsRefusal(ZabError error) =>
        error is ZabError.MarshallingError or ZabError.NoNode or ZabError.NoAuth or ZabError.NoChildrenForEphemerals;

    /// <summary>Waits for the znode, or for the next failure that the caller does not want to wait out.</summary>
    private async Task<Moment> ThereAsync(Func<ZabError, bool> endsWaiting, CancellationToken cancellation)
    {
        for (var moment = _now; moment is not null;)
        {
            if (moment.Znode is not null) return moment;
            moment = await moment.Next.WaitAsync(cancellation).ConfigureAwait(false);
            if (moment?.State.Failure is ZabException failure && endsWaiting(failure.Error)) ExceptionDispatchInfo.Throw(failure);
        }
        throw new ObjectDisposedException(nameof(ZabPresence));
    }

    private async Task SetInTurnAsync(byte[] data)
    {
        ObjectDisposedException.ThrowIf(_disposed != 0, this);
        await _one.WaitAsync().ConfigureAwait(false);
        var before = _data;
        try
        {
            _data = data; // what is created from now on has it
            while (!await IsSetAsync(data).ConfigureAwait(false))
            {
                // That znode is gone; the next one may have been created before it could have the data.
            }
        }
        catch (ZabException)
        {
            _data = before;
            throw;
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>Sets the data of the znode that is there; false if it is gone.</summary>
    private async Task<bool> IsSetAsync(byte[] data)
    {
        var there = await ThereAsync(static error => error == ZabError.OperationTimeout || IsRefusal(error), CancellationToken.None)
            .ConfigureAwait(false);
        var znode = there.Znode!;
        if (ReferenceEquals(znode.Data, data)) return true;
        try
        {
            await NameHold.SetOwnAsync(znode.Client, Path, znode.CreatedZxid, data, CancellationToken.None)
                .ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is NoNodeException or SessionExpiredException)
        {
            await there.Next.ConfigureAwait(false);
            return false;
        }
    }

    /// <summary>The znode, as this created it.</summary>
    private sealed record Znode(ZabClient Client, long CreatedZxid, byte[] Data);

    /// <summary>A state, which knows the one after it as soon as there is one.</summary>
    private sealed class Moment(PresenceState state, Znode? znode)
    {
        private readonly TaskCompletionSource<Moment?> _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public PresenceState State => state;

        public Znode? Znode => znode;

        /// <summary>Null when there is none any more.</summary>
        public Task<Moment?> Next => _next.Task;

        public void Follow(Moment next) => _next.SetResult(next);

        public void End() => _next.SetResult(null);
    }
}
