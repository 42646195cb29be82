namespace Akka.Zab.Client;

/// <summary>
/// The tokens of a session whose cancellation has begun. The session waits for all of them at once, before it reveals
/// their cause: on a busy machine, a wait for each token would take a time slice.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class PendingCancellations(TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Stack<CancellationTokenSource> _sources = new();
    private volatile bool _isEmpty = true;

    /// <inheritdoc cref="BlockingThreads.Cancel(CancellationTokenSource, CancellationTokenSource)"/>
    public void Add(CancellationTokenSource source, CancellationTokenSource? after = null)
    {
        ClientThreads.BeginCancel(source, time, after);
        if (source.IsCancellationRequested) return;
        lock (_lock)
        {
            _sources.Push(source);
            _isEmpty = false;
        }
    }

    /// <summary>Blocks until the tokens are cancelled, but not until their callbacks have run.</summary>
    /// <remarks>Call it outside the session's and the lease's locks, which callbacks may need.</remarks>
    public void Wait()
    {
        while (!_isEmpty && LastPending() is { } source) source.Token.WaitHandle.WaitOne();
    }

    // Tokens are cancelled roughly in order, so a wait for the last is usually the only one.
    private CancellationTokenSource? LastPending()
    {
        lock (_lock)
        {
            for (; _sources.TryPeek(out var source); _sources.Pop())
                if (!source.IsCancellationRequested) return source;
            _isEmpty = true;
            return null;
        }
    }
}
