using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// What one follows and any number read: the state of the moment, and those that come after it. A reader who is slow gets
/// the last of what he has missed.
/// </summary>
/// <typeparam name="T">A state; never changed afterwards.</typeparam>
/// <param name="first">The state before any was told.</param>
internal sealed class Followed<T>(T first) where T : class?
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private readonly List<Channel<T>> _readers = [];
    private volatile T _current = first;
    private ZabException? _failure;
    private bool _ended;

    /// <summary>The last state that was told.</summary>
    public T Current => _current;

    /// <summary>Done when the states are the followed one's; fails if they never will be.</summary>
    public Task Begun => _begun.Task;

    /// <summary>There is another state.</summary>
    public void Tell(T state)
    {
        lock (_lock)
        {
            _current = state;
            foreach (var reader in _readers) reader.Writer.TryWrite(state);
        }
    }

    /// <summary>From now on the states are the followed one's.</summary>
    public void Begin() => _begun.TrySetResult();

    /// <summary>Follows until that is cancelled or fails, which is the end for all readers.</summary>
    /// <remarks>Throws nothing that the readers are told.</remarks>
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
        catch (ZabException e)
        {
            End(e);
        }
    }

    /// <summary>The state of the moment, and then those that follow, until the end.</summary>
    public async IAsyncEnumerable<T> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var told = Channel.CreateBounded<T>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
        lock (_lock)
        {
            told.Writer.TryWrite(_current);
            _readers.Add(told);
            if (_ended) told.Writer.TryComplete(_failure);
        }
        try
        {
            await foreach (var state in told.Reader.ReadAllAsync(cancellation).ConfigureAwait(false)) yield return state;
        }
        finally
        {
            lock (_lock) _readers.Remove(told);
        }
    }

    private void End(ZabException? failure)
    {
        lock (_lock)
        {
            _ended = true;
            _failure = failure;
            foreach (var reader in _readers) reader.Writer.TryComplete(failure);
        }
        if (failure is null) _begun.TrySetCanceled();
        else if (_begun.TrySetException(failure)) Begun.Forget();
    }
}
