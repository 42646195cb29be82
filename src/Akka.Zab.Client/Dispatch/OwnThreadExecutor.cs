using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Dispatch;

namespace Akka.Zab.Client.Dispatch;

/// <summary>
/// Creates an executor with a dedicated thread, for actors that block on disk I/O:
/// <c>executor = "Akka.Zab.Client.Dispatch.OwnThreadExecutorConfigurator, Akka.Zab.Client"</c>.
/// </summary>
internal sealed class OwnThreadExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <inheritdoc/>
    public override ExecutorService Produce(string id) => new OwnThreadExecutor(id);
}

/// <summary>
/// Runs actors on one thread that blocks as soon as it is idle. The thread of Akka.NET's pinned dispatcher spins first, which
/// costs CPU time on every single write.
/// </summary>
internal sealed class OwnThreadExecutor : ExecutorService
{
    private readonly ConcurrentQueue<IRunnable> _queue = new();
    private readonly ManualResetEventSlim _signal = new(initialState: false, spinCount: 0);
    private volatile bool _stopped;

    /// <param name="id">The dispatcher's id, which becomes the thread's name.</param>
    public OwnThreadExecutor(string id)
        : base(id)
    {
        new Thread(Work) { IsBackground = true, Name = id }.Start();
    }

    /// <inheritdoc/>
    public override void Execute(IRunnable run)
    {
        _queue.Enqueue(run);
        _signal.Set();
    }

    /// <summary>Ends the thread after it has run the work that is already queued.</summary>
    public override void Shutdown()
    {
        _stopped = true;
        _signal.Set();
    }

    private void Work()
    {
        while (true)
        {
            // The signal is reset and the flag is read before the queue is drained, so that no work is missed.
            _signal.Reset();
            var stopped = _stopped;
            while (_queue.TryDequeue(out var run)) run.Run();
            if (stopped) return;
            _signal.Wait();
        }
    }
}
