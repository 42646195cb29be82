namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Limits the bytes that several connections together hold in their buffers. Above the limit, the connection with the
/// most of them is closed. Thread-safe.
/// </summary>
/// <param name="limit">In bytes.</param>
internal sealed class BufferBudget(long limit)
{
    private readonly Lock _lock = new();
    private readonly HashSet<Account> _accounts = [];
    private long _used;

    /// <summary>The limit in bytes.</summary>
    public long Limit => limit;

    /// <summary>The bytes that are counted.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>Starts to count a connection. Its owner must call <see cref="Account.Close"/> in the end.</summary>
    /// <param name="onDrop">Ends the connection. It runs at most once, on the thread pool.</param>
    public Account Open(Action onDrop)
    {
        var account = new Account(this, onDrop);
        lock (_lock) _accounts.Add(account);
        return account;
    }

    /// <summary>The buffers of one connection.</summary>
    internal sealed class Account(BufferBudget budget, Action onDrop)
    {
        private long _bytes;
        private volatile bool _isClosed;

        /// <summary>False once the connection was dropped, or is no longer counted.</summary>
        public bool IsOpen => !_isClosed;

        /// <summary>Counts bytes, or releases them if the number is negative. This may drop any connection.</summary>
        public void Add(long bytes)
        {
            if (bytes == 0 || _isClosed) return;
            lock (budget._lock)
            {
                if (_isClosed) return;
                _bytes += bytes;
                budget._used += bytes;
                while (budget._used > budget.Limit) budget._accounts.MaxBy(static each => each._bytes)!.Drop();
            }
        }

        /// <summary>Releases all bytes, and ignores further ones.</summary>
        public void Close()
        {
            lock (budget._lock)
            {
                if (budget._accounts.Remove(this)) budget._used -= _bytes;
                _isClosed = true;
            }
        }

        private void Drop()
        {
            Close();
            // The caller may hold its connection's lock, and must not take another's.
            ThreadPool.UnsafeQueueUserWorkItem(static drop => drop(), onDrop, preferLocal: false);
        }
    }
}
