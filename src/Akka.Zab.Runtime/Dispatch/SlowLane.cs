using System.Runtime.CompilerServices;
using Akka.Actor;

namespace Akka.Zab.Client.Dispatch;

/// <summary>
/// Runs one kind of expensive client work on threads of its own, so that replication and short requests never queue
/// behind it. A connection adds its next step only after the last has run. That bounds the queue, keeps the order of
/// the connection's work, and makes connections take turns.
/// </summary>
/// <param name="name">The name of the threads.</param>
/// <param name="maxThreads">The limit of threads; by default, one core is left free. They end when idle.</param>
internal sealed class SlowLane(string name, int? maxThreads = null)
{
    /// <summary>The limit of <see cref="CountAsUnfinishedAsync"/>, for each thread.</summary>
    public const int MaxUnfinished = 64;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TrickleInterval = TimeSpan.FromMilliseconds(100);

    private readonly int _maxThreads = maxThreads ?? Math.Max(1, Environment.ProcessorCount - 1);
    private readonly object _lock = new();
    private readonly Queue<Action> _inOrder = new();
    private readonly LinkedList<Action> _newestFirst = [];
    private int _threads;
    private int _idleThreads;
    private int _unfinished;
    private long _lastBegunAt;

    /// <summary>Decodes long requests and bursts of reads.</summary>
    public static SlowLane Requests { get; } = new("zab-requests");

    /// <summary>Encodes long replies.</summary>
    public static SlowLane Replies { get; } = new("zab-replies");

    /// <summary>True while this thread runs a step of any lane.</summary>
    [field: ThreadStatic]
    public static bool IsInStep { get; private set; }

    /// <summary>The number of steps that wait.</summary>
    public int Count
    {
        get { lock (_lock) return _inOrder.Count + _newestFirst.Count; }
    }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    private bool MayBegin =>
        _unfinished < MaxUnfinished * Math.Max(1, _maxThreads) || Time.GetElapsedTime(_lastBegunAt) >= TrickleInterval;

    private bool CanRun => _inOrder.Count > 0 || (_newestFirst.Count > 0 && MayBegin);

    /// <summary>Queues a step, which must neither throw nor wait for the network.</summary>
    public void Add(Action step)
    {
        lock (_lock)
        {
            _inOrder.Enqueue(step);
            Wake();
        }
    }

    /// <summary>Sends a message in its turn. With inline dispatch, an idle actor handles it on the lane.</summary>
    public void Tell(IActorRef actor, object message) => Add(() =>
    {
        var isOpen = InlineDispatch.Open(InlineDispatch.Few);
        actor.Tell(message, ActorRefs.NoSender);
        if (isOpen) InlineDispatch.Close();
    });

    /// <summary>
    /// Starts work that runs on other threads, and cannot be cut into steps. Its turn lasts until it ends, so a crowd's
    /// work runs in sequence.
    /// </summary>
    /// <param name="start">Starts the work.</param>
    /// <param name="longestTurn">After this time the next work starts anyway, because this one may be blocked.</param>
    public Task PaceAsync(Func<Task> start, TimeSpan longestTurn)
    {
        var starting = new Task<Task>(start);
        var work = starting.Unwrap();
        Add(() =>
        {
            starting.RunSynchronously(TaskScheduler.Default);
            Task.WaitAny([work], longestTurn);
        });
        return work;
    }

    /// <summary>Continues the caller on the lane, until it next has to wait.</summary>
    public Turn Enter() => new(Add);

    /// <summary>
    /// Like <see cref="Enter"/>, for work that its client abandons after a timeout. It waits for all other steps, and
    /// the newest goes first: in an overloaded FIFO queue, every client would give up just before it is served.
    /// </summary>
    /// <param name="abandoned">Moves the caller ahead, so that it can release its memory. Nothing is thrown.</param>
    public Turn EnterNewestFirst(CancellationToken abandoned) => new(step =>
    {
        var node = new LinkedListNode<Action>(step);
        lock (_lock)
        {
            _newestFirst.AddFirst(node);
            abandoned.UnsafeRegister(_ => MoveAhead(node), null);
            Wake();
        }
    });

    /// <summary>
    /// Counts begun work that needs further steps. At the limit, <see cref="EnterNewestFirst"/> slows to a trickle:
    /// while clients are slow to answer, the lane would otherwise begin more than anyone can finish in time.
    /// </summary>
    /// <param name="work">Ends the count. Its failure is ignored.</param>
    /// <param name="timeout">Also ends it, so that stalled clients do not slow others down for long.</param>
    public async Task CountAsUnfinishedAsync(Task work, TimeSpan timeout)
    {
        lock (_lock) _unfinished++;
        await work.WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            _unfinished--;
            Wake();
        }
    }

    /// <summary>Runs the next step on this thread; returns false if there is none.</summary>
    public bool RunNext()
    {
        Action? step;
        lock (_lock)
        {
            if (!CanRun) return false;
            if (!_inOrder.TryDequeue(out step))
            {
                step = _newestFirst.First!.Value;
                _newestFirst.RemoveFirst();
                _lastBegunAt = Time.GetTimestamp();
            }
        }
        IsInStep = true;
        step();
        IsInStep = false;
        return true;
    }

    private void MoveAhead(LinkedListNode<Action> node)
    {
        lock (_lock)
        {
            if (node.List is null) return;
            _newestFirst.Remove(node);
            _inOrder.Enqueue(node.Value);
            Wake();
        }
    }

    private void Wake()
    {
        Monitor.Pulse(_lock);
        if (Count <= _idleThreads || _threads == _maxThreads) return;
        _threads++;
        try
        {
            new Thread(Work) { IsBackground = true, Name = name }.UnsafeStart();
        }
        catch (OutOfMemoryException)
        {
            // The process may not start more threads.
            ThreadPool.UnsafeQueueUserWorkItem(_ => Work(), null);
        }
    }

    private void Work()
    {
        while (RunNext() || WaitForStep())
        {
        }
    }

    private bool WaitForStep()
    {
        lock (_lock)
        {
            _idleThreads++;
            var continues = CanRun || Monitor.Wait(_lock, Count > 0 ? TrickleInterval : IdleTimeout) || Count > 0;
            _idleThreads--;
            if (!continues) _threads--;
            return continues;
        }
    }

    /// <summary>An awaitable that always yields. A task might be complete already, and continue in place.</summary>
    public readonly struct Turn(Action<Action> queue) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public Turn GetAwaiter() => this;

        public void OnCompleted(Action continuation) => queue(continuation);

        public void GetResult()
        {
        }
    }
}
