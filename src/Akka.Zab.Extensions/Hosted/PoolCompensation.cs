using Microsoft.Extensions.Hosting;

namespace Akka.Zab.Extensions;

/// <summary>
/// Raises the thread pool's minimum by one while a blocking call or a starting service occupies a pool thread, because
/// the pool replaces only about two blocked threads a second. <see cref="BackgroundService"/> calls
/// <c>ExecuteAsync</c> with <c>Task.Run</c>, which no scheduler can redirect.
/// </summary>
internal sealed class PoolCompensation
{
    // A return from an inline continuation is an entry too. The limit keeps the cost from the service's later work.
    private const int EntriesAfterStart = 16;

    private static readonly Lock Lock = new();

    // The handler runs on each thread that enters or leaves the service's execution context.
    private static readonly AsyncLocal<PoolCompensation?> Current = new(OnContextChanged);

    [ThreadStatic]
    private static bool _isCompensated;

    private int _entriesLeft = int.MaxValue;

    /// <summary>Starts a service. Compensation covers the start and the first work items after it.</summary>
    public static async Task StartAsync(Func<Task> start)
    {
        var compensation = Current.Value = new PoolCompensation();
        var starting = start();
        Current.Value = null;
        await starting.ConfigureAwait(false);
        Volatile.Write(ref compensation._entriesLeft, EntriesAfterStart);
    }

    /// <summary>Blocks until a task has completed, which may need the pool, and returns its result.</summary>
    public static T Wait<T>(Task<T> task)
    {
        Wait((Task)task);
        return task.Result;
    }

    /// <summary>Blocks until a task has completed, which may need the pool.</summary>
    public static void Wait(Task task)
    {
        var isAdded = !task.IsCompleted && Thread.CurrentThread.IsThreadPoolThread && TryAddThreads(1);
        try
        {
            task.GetAwaiter().GetResult();
        }
        finally
        {
            if (isAdded) TryAddThreads(-1);
        }
    }

    private static void OnContextChanged(AsyncLocalValueChangedArgs<PoolCompensation?> change)
    {
        if (_isCompensated) TryAddThreads(-1);
        _isCompensated = false;
        if (change.CurrentValue is not { _entriesLeft: > 0 } entered) return;
        if (!Thread.CurrentThread.IsThreadPoolThread) return;
        Interlocked.Decrement(ref entered._entriesLeft);
        _isCompensated = TryAddThreads(1);
    }

    private static bool TryAddThreads(int count)
    {
        lock (Lock)
        {
            ThreadPool.GetMinThreads(out var workers, out var completionPorts);
            return ThreadPool.SetMinThreads(workers + count, completionPorts);
        }
    }
}
