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
    /// <summary>Up to this many steps of <see cref="EnterNewestFirst"/> run in order of arrival.</summary>
    private const int ShortQueue = 16;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);

    private readonly int _maxThreads = maxThreads ?? Math.Max(1, Environment.ProcessorCount - 1);
    private readonly object _lock = new();
    private readonly Queue<Action> _inOrder = new();
    private readonly LinkedList<Action> _newestFirst = [];
    private int _threads;
    private int _idleThreads;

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

    public CrowdDetector Crowd { get; init; } = new(TimeProvider.System);

    /// <summary>
    /// True if a connection may run one short step on its current thread, which saves waking the lane's. An empty queue
    /// is not enough for that, because it would stay empty while a whole crowd bypasses it.
    /// </summary>
    /// <inheritdoc cref="CrowdDetector.IsCrowdedWith" path="/param"/>
    public bool MayBypass(long bytes, ref long lastPeriod) => !Crowd.IsCrowdedWith(bytes, ref lastPeriod) && Count == 0;

    /// <summary>
    /// Queues a step, which must not wait for the network. A connection's step catches its own faults. Any other fault
    /// may concern the replicated state, so it ends the process, as it would on the thread pool.
    /// </summary>
    public void Add(Action step)
    {
        lock (_lock)
        {
            _inOrder.Enqueue(step);
            Wake();
        }
    }

    /// <summary>Sends a message in its turn. With inline dispatch, an idle actor handles it on the lane.</summary>
    public void Tell(IActorRef actor, object message) =>
        Add(() => InlineDispatch.Tell(actor, message, InlineDispatch.Few));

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
    /// A short queue is FIFO, or a few clients that keep connecting would starve the oldest.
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

    /// <summary>Runs the next step on this thread; returns false if there is none.</summary>
    public bool RunNext()
    {
        Action? step;
        lock (_lock)
        {
            if (Count == 0) return false;
            if (!_inOrder.TryDequeue(out step))
            {
                var next = _newestFirst.Count > ShortQueue ? _newestFirst.First! : _newestFirst.Last!;
                _newestFirst.Remove(next);
                step = next.Value;
            }
        }
        IsInStep = true;
        try
        {
            step();
        }
        finally
        {
            IsInStep = false;
        }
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
            var continues = Count > 0 || Monitor.Wait(_lock, IdleTimeout) || Count > 0;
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
