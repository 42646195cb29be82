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
    private volatile T _current = first;
    private Exception? _failure;
    private bool _ended;

    /// <summary>The last published state.</summary>
    public T Current => _current;

    /// <summary>Completes when the initial load has finished; fails if it never will.</summary>
    public Task Loaded => _loaded.Task;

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

    /// <summary>Runs the watch loop until it is cancelled or fails, which ends all readers.</summary>
    /// <remarks>A failure is passed to the readers instead of being thrown.</remarks>
    public async Task FollowAsync(Func<Task> follow)
    {
        try
        {
            await follow().ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            End(null);
        }
        catch (Exception e)
        {
            End(e);
        }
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

    private void End(Exception? failure)
    {
        lock (_lock)
        {
            _ended = true;
            _failure = failure;
            foreach (var reader in _readers) reader.Writer.TryComplete(failure);
        }
        if (failure is null) _loaded.TrySetCanceled();
        else if (_loaded.TrySetException(failure)) Loaded.Forget();
    }
}
