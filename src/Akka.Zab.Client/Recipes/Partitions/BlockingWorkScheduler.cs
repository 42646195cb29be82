namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Runs tasks that may block, outside the thread pool. A thread is added whenever a task waits and all are busy, and
/// ends when it is idle. A new thread for every task would dominate the start of thousands of partitions.
/// </summary>
internal sealed class BlockingWorkScheduler : TaskScheduler
{
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    private readonly Queue<Task> _waiting = new();
    private int _idleThreads;

    public static BlockingWorkScheduler Instance { get; } = new();

    protected override void QueueTask(Task task)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(task);
            Monitor.Pulse(_waiting);
        }
        EnsureThread();
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    private void EnsureThread()
    {
        // The lock is held during the start, or threads that are busy starting others would cause still more.
        lock (_waiting)
        {
            if (_waiting.Count == 0 || _idleThreads > 0) return;
            _idleThreads++;
            try
            {
                new Thread(Run) { IsBackground = true, Name = "zab-partition" }.UnsafeStart();
            }
            catch (OutOfMemoryException)
            {
                // The process may not start more threads.
                ThreadPool.UnsafeQueueUserWorkItem(_ => Run(), null);
            }
        }
    }

    private void Run()
    {
        while (Take() is { } task)
        {
            TryExecuteTask(task);
            lock (_waiting) _idleThreads++;
        }
    }

    private Task? Take()
    {
        lock (_waiting)
        {
            for (var isWoken = true; isWoken && _waiting.Count == 0;) isWoken = Monitor.Wait(_waiting, IdleTimeout);
            _idleThreads--;
            _waiting.TryDequeue(out var task);
            EnsureThread();
            return task;
        }
    }
}
