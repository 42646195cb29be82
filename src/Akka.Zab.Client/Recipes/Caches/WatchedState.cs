using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Publishes the latest value of a watched state to any number of readers. A slow reader skips intermediate values.
/// </summary>
/// <typeparam name="T">An immutable state.</typeparam>
/// <param name="first">The initial state.</param>
internal sealed class WatchedState<T>(T first) where T : class?
{
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private readonly List<Channel<T>> _readers = [];
    // The source has no timer, and is not disposed so that several callers can stop at once.
    private readonly CancellationTokenSource _stop = new();
    private Task _following = Task.CompletedTask;
    private volatile T _current = first;
    private Exception? _failure;
    private volatile bool _ended;

    /// <summary>The last published state.</summary>
    public T Current => _current;

    /// <summary>True once the initial load has finished.</summary>
    public bool IsLoaded => _loaded.Task.IsCompleted;

    /// <summary>True once the watch loop has been stopped or has failed.</summary>
    public bool HasEnded => _ended;

    /// <summary>Publishes a new state.</summary>
    public void Publish(T state)
    {
        lock (_lock)
        {
            _current = state;
            foreach (var reader in _readers) reader.Writer.TryWrite(state);
        }
    }

    /// <summary>Marks the initial load as finished.</summary>
    public void MarkLoaded() => _loaded.TrySetResult();

    /// <summary>Starts the watch loop, and waits for its initial load. A later failure goes to the readers.</summary>
    public async Task LoadAsync(
        SessionSource source, string path, Func<CancellationToken, Task> follow, CancellationToken cancellationToken)
    {
        _following = FollowAsync(source, path, follow);
        try
        {
            await source.WaitForLoadAsync(_loaded.Task, path, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await StopAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Starts a watch loop that publishes each state of <see cref="SessionSource.FollowAsync"/>.</summary>
    public Task LoadAsync(
        SessionSource source, string path, FollowPolicy policy,
        Func<ZabClient, CancellationToken, IAsyncEnumerable<T>> follow, CancellationToken cancellationToken)
    {
        return LoadAsync(source, path, PublishAllAsync, cancellationToken);

        async Task PublishAllAsync(CancellationToken stop)
        {
            await foreach (var state in source.FollowAsync(follow, policy, stop).ConfigureAwait(false))
            {
                Publish(state);
                MarkLoaded();
            }
        }
    }

    /// <summary>Ends the watch loop, and with it all readers.</summary>
    public async ValueTask StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(false);
    }

    /// <summary>Yields the current state, then later ones until the watch loop ends.</summary>
    public async IAsyncEnumerable<T> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var channel = Channel.CreateBounded<T>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
        lock (_lock)
        {
            channel.Writer.TryWrite(_current);
            _readers.Add(channel);
            if (_ended) channel.Writer.TryComplete(_failure);
        }
        try
        {
            await foreach (var state in channel.Reader.ReadAllAsync(cancellation).ConfigureAwait(false)) yield return state;
        }
        finally
        {
            lock (_lock) _readers.Remove(channel);
        }
    }

    private async Task FollowAsync(SessionSource source, string path, Func<CancellationToken, Task> follow)
    {
        try
        {
            await follow(_stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            End(null);
        }
        catch (Exception e)
        {
            End(e);
            // The application has caused a disposal, and learns of an expiry from its client.
            if (_loaded.Task.IsCompletedSuccessfully && e is not (ObjectDisposedException or SessionExpiredException))
                source.Warn($"The local copy of {path} is no longer updated: {e.Message}");
        }
    }

    private void End(Exception? failure)
    {
        lock (_lock)
        {
            _ended = true;
            _failure = failure;
            foreach (var reader in _readers) reader.Writer.TryComplete(failure);
        }
        if (failure is null) _loaded.TrySetCanceled();
        else if (_loaded.TrySetException(failure)) _loaded.Task.Forget();
    }
}
