using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Dispatch;

namespace Akka.Zab.Client.Dispatch;

/// <summary>
/// Inline dispatch: a thread runs the first actors that it schedules itself, instead of waking a pool thread. The thread pool
/// runs the others in parallel. An actor that is dispatched this way must not block.
/// </summary>
internal static class InlineDispatch
{
    /// <summary>The number of actors to keep when waking another thread would take longer than their work.</summary>
    public const int Few = 8;

    /// <summary>The number of actors to keep otherwise. With two processors, the other one is rarely free under load.</summary>
    public static readonly int Usual = Environment.ProcessorCount <= 2 ? Few : 1;

    /// <summary>The maximum number of actors run in a row, so that other work on this thread is not starved.</summary>
    private const int MaxRun = 32;

    private static ImmutableArray<InlineQueue> _all = [];

    [ThreadStatic]
    private static InlineQueue? _thread;

    /// <summary>True while inline dispatch is open on a thread that also serves sockets, timers or a journal.</summary>
    public static bool IsOnBorrowedThread =>
        _thread is { Capacity: > 0 } && !Thread.CurrentThread.IsThreadPoolThread && !SlowLane.IsInStep;

    /// <summary>Queues an actor to run inline on this thread.</summary>
    /// <returns>False if inline dispatch is not open on this thread, or its queue is full.</returns>
    public static bool TryTake(IRunnable actor)
    {
        // An actor that reschedules itself has used up its throughput, and must not overtake others.
        return _thread is { Capacity: > 0 } own && !ReferenceEquals(own.Running, actor) && own.TryEnqueue(actor);
    }

    /// <summary>Starts to keep the actors that this thread schedules.</summary>
    /// <param name="capacity">The maximum number of actors in the queue.</param>
    /// <returns>True if the caller must call <see cref="Close"/>; false if inline dispatch is already open.</returns>
    public static bool Open(int capacity = 1)
    {
        var thread = _thread ??= Register();
        if (thread.Capacity > 0) return false;
        thread.Capacity = capacity;
        return true;
    }

    /// <summary>Runs the queued actors, and those that they schedule.</summary>
    /// <param name="shouldYield">Called after each actor. If it returns true, the remaining actors go to the thread pool.</param>
    public static void Close(Func<bool>? shouldYield = null)
    {
        var thread = _thread!;
        if (thread.TryDequeue(out var next)) Run(thread, next, shouldYield);
        thread.Capacity = 0;
    }

    /// <summary>Sends a message, and runs up to <paramref name="capacity"/> scheduled actors on this thread.</summary>
    public static void Tell(IActorRef actor, object message, int capacity)
    {
        var isOpen = Open(capacity);
        try
        {
            actor.Tell(message, ActorRefs.NoSender);
        }
        finally
        {
            if (isOpen) Close();
        }
    }

    /// <summary>Schedules an actor on the thread pool.</summary>
    public static void Queue(IRunnable actor) => ThreadPool.UnsafeQueueUserWorkItem(new Item(actor), preferLocal: false);

    /// <summary>Passes the actors that are queued on this thread to the thread pool.</summary>
    public static void ReleaseOwn() => _thread?.Release();

    /// <summary>
    /// Passes the actors that are queued on other threads to the thread pool, because the actor before them may run for
    /// long.
    /// </summary>
    public static void ReleaseOthers()
    {
        foreach (var thread in _all)
        {
            if (thread != _thread) thread.Release();
        }
    }

    private static InlineQueue Register()
    {
        var added = new InlineQueue();
        ImmutableInterlocked.Update(ref _all, all => all.RemoveAll(static one => !one.Owner.IsAlive).Add(added));
        return added;
    }

    private static void Run(InlineQueue thread, IRunnable actor, Func<bool>? shouldYield = null)
    {
        try
        {
            for (var left = MaxRun; ; left--)
            {
                thread.Running = actor;
                actor.Run();
                if (left <= 1 || shouldYield?.Invoke() == true || !thread.TryDequeue(out var next)) return;
                actor = next;
            }
        }
        finally
        {
            thread.Running = null;
            thread.Capacity = 0;
            // Actors are left if the run was cut short or an actor threw.
            thread.Release();
        }
    }

    private sealed class Item(IRunnable actor) : IThreadPoolWorkItem
    {
        public void Execute()
        {
            var thread = _thread ??= Register();
            thread.Capacity = Usual;
            Run(thread, actor);
        }
    }

    private sealed class InlineQueue
    {
        public int Capacity;
        public IRunnable? Running;
        public readonly Thread Owner = Thread.CurrentThread;
        private readonly Lock _lock = new();
        private readonly Queue<IRunnable> _next = new();

        public bool TryEnqueue(IRunnable actor)
        {
            lock (_lock)
            {
                if (_next.Count >= Capacity) return false;
                _next.Enqueue(actor);
                return true;
            }
        }

        public bool TryDequeue([NotNullWhen(true)] out IRunnable? actor)
        {
            lock (_lock) return _next.TryDequeue(out actor);
        }

        public void Release()
        {
            while (TryDequeue(out var actor)) Queue(actor);
        }
    }
}
