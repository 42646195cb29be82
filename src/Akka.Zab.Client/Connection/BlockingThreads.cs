namespace Akka.Zab.Client;

/// <summary>
/// Runs application code that may block outside the thread pool: tasks, and the callbacks of tokens. While work waits
/// and other work blocks, the threads double until <see cref="MaxSpareThreads"/> are free. Idle threads end.
/// </summary>
/// <remarks>
/// On a busy machine, each start of a thread waits for a time slice. So neither a thread for each token nor adding one
/// thread at a time would cancel thousands of tokens before their session expires.
/// </remarks>
/// <param name="startThread">Starts a thread, or throws <see cref="OutOfMemoryException"/>.</param>
internal sealed class BlockingThreads(Action<ThreadStart> startThread) : TaskScheduler
{
    // More would only delay the tokens, because threads start partly one after another.
    private const int MaxSpareThreads = 32;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    // Each item is a Task or a Cancellation.
    private readonly Queue<object> _waiting = new();

    // Includes the threads that are being started.
    private int _threads;
    private int _busyThreads;

    /// <summary>Cancels the tokens of all clients in the process.</summary>
    public static BlockingThreads ForTokens { get; } = Named("zab-cancel");

    /// <summary>Starts the work of partitions and hosted services. A lost hold must not queue behind that.</summary>
    public static BlockingThreads ForWork { get; } = Named("zab-partition");

    /// <summary>Queues a cancellation, and returns without waiting for it.</summary>
    /// <param name="source">Must never be disposed of.</param>
    /// <param name="after">A source that was queued earlier, and must be cancelled first; null for none.</param>
    public void Cancel(CancellationTokenSource source, CancellationTokenSource? after) =>
        Enqueue(new Cancellation(source, after));

    protected override void QueueTask(Task task) => Enqueue(task);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    private static BlockingThreads Named(string name) =>
        new(run => new Thread(run) { IsBackground = true, Name = name }.UnsafeStart());

    private void Enqueue(object work)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(work);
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
            // The process may not start more threads. Tokens are cancelled here, and the pool runs the rest.
            lock (_waiting)
            {
                _threads--;
                while (_waiting.TryDequeue(out var next))
                {
                    if (next is Cancellation(var source, var after))
                    {
                        _ = after?.CancelAsync();
                        _ = source.CancelAsync();
                    }
                    else ThreadPool.UnsafeQueueUserWorkItem(Execute, next);
                }
            }
        }
    }

    private void Run()
    {
        var (context, execute) = (ExecutionContext.Capture()!, new ContextCallback(Execute));
        while (Take() is { } next)
        {
            // The context is restored, so that a callback's AsyncLocal values do not reach those of other tokens.
            ExecutionContext.Run(context, execute, next);
            Interlocked.Decrement(ref _busyThreads);
        }
    }

    /// <summary>Returns the next item, after starting threads for the rest; null ends the thread.</summary>
    private object? Take()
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

    private void Execute(object? work)
    {
        if (work is Task task) TryExecuteTask(task);
        else Cancel((Cancellation)work!);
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
