namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// The bytes of requests that all connections together may have in flight. While they are used up, connections that have
/// requests in flight are not read from, and large requests wait in order of arrival before they are read.
/// </summary>
/// <param name="limit">In bytes. It may be exceeded by one large request, and by one read of each connection.</param>
internal sealed class OutstandingBudget(long limit)
{
    readonly Lock _lock = new();
    readonly LinkedList<Reservation> _waiting = new();
    long _used;
    int _waitingCount;

    /// <summary>Whether no more should be taken.</summary>
    public bool IsExhausted => Volatile.Read(ref _used) >= limit;

    /// <summary>Whether a large request waits for its turn.</summary>
    public bool HasWaiting => Volatile.Read(ref _waitingCount) > 0;

    /// <summary>Bytes in flight or reserved.</summary>
    public long Used => Volatile.Read(ref _used);

    public void Take(int bytes) => Interlocked.Add(ref _used, bytes);

    public void Return(int bytes)
    {
        Interlocked.Add(ref _used, -bytes);
        if (HasWaiting) Grant();
    }

    /// <summary>Asks for room for a request that has yet to be read.</summary>
    public Reservation Reserve(int bytes)
    {
        var reservation = new Reservation(this, bytes);
        lock (_lock)
        {
            _waiting.AddLast(reservation.Place);
            Interlocked.Increment(ref _waitingCount);
        }
        Grant();
        return reservation;
    }

    void Grant()
    {
        lock (_lock)
        {
            while (!IsExhausted && _waiting.First?.Value is { } next)
            {
                Dequeue(next);
                Take(next.Bytes);
                next.Turn.SetResult();
            }
        }
    }

    void Dequeue(Reservation reservation)
    {
        _waiting.Remove(reservation.Place);
        Interlocked.Decrement(ref _waitingCount);
    }

    /// <summary>Room for one request. Dispose it once, when the request is read or its connection has ended.</summary>
    internal sealed class Reservation : IDisposable
    {
        readonly OutstandingBudget _budget;

        internal Reservation(OutstandingBudget budget, int bytes) => (_budget, Bytes, Place) = (budget, bytes, new(this));

        /// <summary>Completes when the request may be read.</summary>
        public Task Granted => Turn.Task;

        internal int Bytes { get; }

        internal LinkedListNode<Reservation> Place { get; }

        internal TaskCompletionSource Turn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            lock (_budget._lock)
            {
                if (Granted.IsCompleted) _budget.Return(Bytes);
                else _budget.Dequeue(this);
            }
        }
    }
}
