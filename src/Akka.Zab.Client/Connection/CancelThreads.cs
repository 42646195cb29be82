namespace Akka.Zab.Client;

/// <summary>
/// Cancels tokens and runs their callbacks outside the thread pool. While tokens wait and callbacks block, the threads
/// double until <see cref="MaxSpareThreads"/> are free, so that other tokens are not held up. Idle threads end.
/// </summary>
/// <remarks>
/// On a busy machine, each start of a thread waits for a time slice. So neither a thread for each token nor adding one
/// thread at a time would cancel thousands of tokens before their session expires.
/// </remarks>
/// <param name="startThread">Starts a thread, or throws <see cref="OutOfMemoryException"/>.</param>
internal sealed class CancelThreads(Action<ThreadStart> startThread)
{
    // More would only delay the tokens, because threads start partly one after another.
    private const int MaxSpareThreads = 32;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    private readonly Queue<Cancellation> _waiting = new();

    // Includes the threads that are being started.
    private int _threads;
    private int _busyThreads;

    /// <summary>The threads of all clients in the process.</summary>
    public static CancelThreads Shared { get; } =
        new(static run => new Thread(run) { IsBackground = true, Name = "zab-cancel" }.UnsafeStart());

    /// <summary>Queues a cancellation, and returns without waiting for it.</summary>
    /// <param name="source">Must never be disposed of.</param>
    /// <param name="after">A source that was queued earlier, and must be cancelled first; null for none.</param>
    public void Enqueue(CancellationTokenSource source, CancellationTokenSource? after)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(new Cancellation(source, after));
            Monitor.Pulse(_waiting);
            if (_threads > Volatile.Read(ref _busyThreads)) return;
            _threads++;
        }
        StartThread();
    }

    private void StartThread()
    {
        try
        {
            startThread(Run);
        }
        catch (OutOfMemoryException)
        {
            // The process may not start more threads. The tokens are cancelled here, and the pool runs their callbacks.
            lock (_waiting)
            {
                _threads--;
                while (_waiting.TryDequeue(out var next))
                {
                    _ = next.After?.CancelAsync();
                    _ = next.Source.CancelAsync();
                }
            }
        }
    }

    private void Run()
    {
        var context = ExecutionContext.Capture()!;
        while (Take() is { } next)
        {
            // The context is restored, so that a callback's AsyncLocal values do not reach those of other tokens.
            ExecutionContext.Run(context, static state => Cancel((Cancellation)state!), next);
            Interlocked.Decrement(ref _busyThreads);
        }
    }

    /// <summary>Returns the next cancellation, after starting threads for the rest; null ends the thread.</summary>
    private Cancellation? Take()
    {
        while (true)
        {
            lock (_waiting)
            {
                for (var isWoken = true; isWoken && _waiting.Count == 0;) isWoken = Monitor.Wait(_waiting, IdleTimeout);
                if (_waiting.Count == 0)
                {
                    _threads--;
                    return null;
                }
                var busy = Volatile.Read(ref _busyThreads);
                if (_threads - busy >= Math.Min(_waiting.Count, Math.Min(busy + 2, MaxSpareThreads)))
                {
                    Interlocked.Increment(ref _busyThreads);
                    return _waiting.Dequeue();
                }
                _threads++;
            }
            StartThread();
        }
    }

    private static void Cancel(Cancellation next)
    {
        // Another thread has taken the earlier source. Its handle is set before its callbacks run.
        if (next.After is { IsCancellationRequested: false } earlier) earlier.Token.WaitHandle.WaitOne();
        try
        {
            next.Source.Cancel();
        }
        catch (AggregateException)
        {
            // An exception of the application's callback must not end the process; all callbacks have run.
        }
    }

    private sealed record Cancellation(CancellationTokenSource Source, CancellationTokenSource? After);
}
