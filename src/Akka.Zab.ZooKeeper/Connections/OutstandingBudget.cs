namespace Akka.Zab.ZooKeeper.Connections;

/// <summary>
/// The bytes of requests that all connections together may have in flight. While they are used up, connections that have
/// requests in flight are not read from, and large requests wait for their connection's turn.
/// </summary>
/// <remarks>
/// Turns are a deficit round robin, whose quantum is the mean size of the other turns' requests. Smaller requests thus
/// get several places in a turn. A fixed quantum would lengthen every round when all requests are small.
/// </remarks>
/// <param name="limit">In bytes. It may be exceeded by one large request, and by one read of each connection.</param>
/// <param name="overdraft">
/// Further bytes for turns that have begun. A connection asks for one request at a time, so the next turn would
/// otherwise take all room before its second request.
/// </param>
internal sealed class OutstandingBudget(long limit, int overdraft = 0)
{
    readonly Lock _lock = new();
    readonly LinkedList<Reservation> _waiting = new();
    readonly LinkedList<Reservation> _continuing = new();
    long _used;
    long _turnBytes;
    int _turns;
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

    /// <summary>Asks for room for a large request.</summary>
    /// <param name="bytes">Its length.</param>
    /// <param name="credit">The bytes that are left of its connection's turn; 0 at first.</param>
    public Reservation Reserve(int bytes, ref int credit)
    {
        var reservation = new Reservation(this, bytes) { BeginsTurn = bytes > credit };
        lock (_lock)
        {
            if (reservation.BeginsTurn)
            {
                credit += (int)(_turnBytes / Math.Max(1, _turns));
                (_turnBytes, _turns) = (_turnBytes + bytes, _turns + 1);
            }
            credit = Math.Max(0, credit - bytes);
            (reservation.BeginsTurn ? _waiting : _continuing).AddLast(reservation.Place);
            Interlocked.Increment(ref _waitingCount);
        }
        Grant();
        return reservation;
    }

    void Grant()
    {
        lock (_lock)
        {
            while ((_continuing.First ?? _waiting.First)?.Value is { } next
                && Used < limit + (next.BeginsTurn ? 0 : overdraft))
            {
                Dequeue(next);
                Take(next.Bytes);
                next.Turn.SetResult();
            }
        }
    }

    void Dequeue(Reservation reservation)
    {
        reservation.Place.List!.Remove(reservation.Place);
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

        internal bool BeginsTurn { get; init; }

        internal LinkedListNode<Reservation> Place { get; }

        internal TaskCompletionSource Turn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Dispose()
        {
            lock (_budget._lock)
            {
                if (BeginsTurn) (_budget._turnBytes, _budget._turns) = (_budget._turnBytes - Bytes, _budget._turns - 1);
                if (Granted.IsCompleted) _budget.Return(Bytes);
                else _budget.Dequeue(this);
            }
        }
    }
}
