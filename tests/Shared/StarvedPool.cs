namespace Akka.Zab.Testing;

/// <summary>Blocks every thread of this process's pool, and keeps it from growing, until it is disposed.</summary>
internal sealed class StarvedPool : IDisposable
{
    private readonly ManualResetEventSlim _released = new();
    private readonly int _maxThreads;
    private readonly int _maxPorts;
    private volatile bool _hasRunWork;

    /// <summary>Returns when all threads are blocked; the caller must not be one of them.</summary>
    public StarvedPool()
    {
        ThreadPool.GetMaxThreads(out _maxThreads, out _maxPorts);
        ThreadPool.GetMinThreads(out var threads, out _);
        if (!ThreadPool.SetMaxThreads(threads, _maxPorts)) throw new InvalidOperationException("The pool's size cannot be limited.");
        var blocked = new SemaphoreSlim(0);
        // Threads above the new limit may still be at work, so each of them gets an item too.
        for (var i = threads + ThreadPool.ThreadCount; i > 0; i--)
        {
            ThreadPool.QueueUserWorkItem(_ =>
            {
                blocked.Release();
                _released.Wait();
            });
        }
        for (var i = 0; i < threads; i++) blocked.Wait();
        ThreadPool.QueueUserWorkItem(_ => _hasRunWork = true);
    }

    /// <summary>True while work that was queued at the start has not run.</summary>
    public bool IsStarved => !_hasRunWork;

    public void Dispose()
    {
        ThreadPool.SetMaxThreads(_maxThreads, _maxPorts);
        _released.Set();
    }
}
