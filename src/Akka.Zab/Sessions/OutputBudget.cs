using System.Runtime.InteropServices;
using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// Limits the memory of the replies and events that wait for all clients of a server. Events cannot be refused or
/// delayed, so above the limit the connections with the most output are dropped. Thread-safe.
/// </summary>
/// <param name="limit">
/// In bytes. The oldest delivery of the largest connection is exempt, so that a reply of any size can be sent.
/// </param>
/// <param name="maxTree">
/// The memory limit of the tree. The values in waiting replies may exceed it by <paramref name="limit"/>, which only
/// replaced values can cause.
/// </param>
internal sealed class OutputBudget(long limit = 32 << 20, long maxTree = long.MaxValue)
{
    // An array's header with its places in the queues, and one of its elements.
    private const int ArrayBytes = 64, SlotBytes = 24;

    private const int KeptCapacity = 4096;

    private readonly Lock _lock = new();
    private readonly HashSet<Account> _holders = [];

    // All watchers get the same object, so an event counts once, until its last holder has sent it.
    private readonly Dictionary<WatchEvent, int> _events = new(ReferenceEqualityComparer.Instance);
    private readonly WaitingValues _values = new();

    // The deliveries with a list of children, oldest first, and the value of _replaced when each was added.
    private readonly LinkedList<(Account Holder, long Replaced)> _lists = [];
    private long _replaced;
    private long _used;

    /// <summary>The limit in bytes.</summary>
    public long Limit => limit;

    /// <summary>The bytes that are counted.</summary>
    public long Used => Volatile.Read(ref _used);

    private bool HasTooManyValues => _values.Bytes - limit > maxTree;

    /// <summary>
    /// Accounts for bytes that a commit has removed from the tree. A waiting list of children keeps its version of the
    /// subtree alive, so this may drop connections.
    /// </summary>
    public void TreeChanged(long replacedBytes)
    {
        var replaced = Interlocked.Add(ref _replaced, replacedBytes);
        // A count that is out of date is corrected by the next commit.
        if (_lists.Count < 2) return;
        lock (_lock)
        {
            // The oldest list is exempt, so that one reader finishes at any write rate. It retains at most one tree.
            while (_lists.First?.Next?.Value is { } second && replaced - second.Replaced > limit) second.Holder.Drop();
        }
    }

    private static bool RefersToSubtree(IZabMessage content) =>
        content is ChildrenReply { Names: ChildNames }
        || (content is MultiReply multi && multi.Results.Any(RefersToSubtree));

    private Delivery Take(ClientOutput[] outputs, Account holder)
    {
        var (own, shared) = (ArrayBytes + ((long)SlotBytes * outputs.Length), 0L);
        foreach (ref readonly var output in outputs.AsSpan())
        {
            var bytes = OutputSize.Of(output.Content);
            if (output.Content is not WatchEvent fired)
            {
                own += bytes;
                continue;
            }
            shared += bytes;
            if (CollectionsMarshal.GetValueRefOrAddDefault(_events, fired, out _)++ == 0) _used += bytes;
        }
        _used += own;
        _values.Add(outputs);
        var hasList = Array.Exists(outputs, static output => RefersToSubtree(output.Content));
        var list = hasList ? _lists.AddLast((holder, Volatile.Read(ref _replaced))) : null;
        return new Delivery(outputs, own, own + shared, list);
    }

    private void Return(in Delivery delivery)
    {
        _used -= delivery.OwnBytes;
        _values.Remove(delivery.Outputs);
        if (delivery.List is { } list) _lists.Remove(list);
        if (delivery.Bytes == delivery.OwnBytes) return;
        foreach (ref readonly var output in delivery.Outputs.AsSpan())
        {
            if (output.Content is not WatchEvent fired) continue;
            if (--CollectionsMarshal.GetValueRefOrNullRef(_events, fired) > 0) continue;
            _events.Remove(fired);
            _used -= OutputSize.Of(fired);
        }
        if (_events is { Count: 0, Capacity: > KeptCapacity }) _events.TrimExcess();
    }

    private readonly record struct Delivery(
        ClientOutput[] Outputs, long OwnBytes, long Bytes, LinkedListNode<(Account Holder, long Replaced)>? List);

    /// <summary>The output that waits for one connection. Its owner must call <see cref="Clear"/> in the end.</summary>
    /// <param name="budget">The server's budget.</param>
    /// <param name="onDrop">Ends the connection. It runs at most once, on the thread pool.</param>
    internal sealed class Account(OutputBudget budget, Action onDrop)
    {
        private readonly Action _onDrop = onDrop;
        private Queue<Delivery>? _deliveries;
        private long _bytes;
        private bool _isDropped;

        /// <inheritdoc cref="OutputBudget.Limit"/>
        public long Limit => budget.Limit;

        /// <summary>Counts output, which must not be modified. This may drop any connection.</summary>
        public void Add(ClientOutput[] outputs)
        {
            lock (budget._lock)
            {
                if (_isDropped) return;
                if (_bytes == 0) budget._holders.Add(this);
                var delivery = budget.Take(outputs, this);
                (_deliveries ??= new()).Enqueue(delivery);
                _bytes += delivery.Bytes;
                DropLargest();
                if (budget.HasTooManyValues) DropHoldersOfValues();
            }
        }

        /// <summary>Releases the oldest output that was added.</summary>
        public void RemoveOldest()
        {
            lock (budget._lock)
            {
                if (_deliveries is null || !_deliveries.TryDequeue(out var oldest)) return;
                budget.Return(oldest);
                if ((_bytes -= oldest.Bytes) == 0) budget._holders.Remove(this);
            }
        }

        /// <summary>Releases all output.</summary>
        public void Clear()
        {
            // Only the owner adds, so a connection without a backlog needs no lock.
            if (_deliveries is null) return;
            lock (budget._lock)
            {
                while (_bytes > 0) RemoveOldest();
                _deliveries = null;
            }
        }

        /// <summary>Releases all output, and ends the connection. The caller holds the budget's lock.</summary>
        internal void Drop()
        {
            _isDropped = true;
            Clear();
            // The caller may hold its connection's lock, and must not take another's.
            ThreadPool.UnsafeQueueUserWorkItem(static drop => drop(), _onDrop, preferLocal: false);
        }

        private void DropLargest()
        {
            while (budget._used > Limit)
            {
                var largest = budget._holders.MaxBy(static holder => holder._bytes)!;
                if (budget._used - largest._deliveries!.Peek().Bytes <= Limit) return;
                largest.Drop();
            }
        }

        private void DropHoldersOfValues()
        {
            foreach (var holder in budget._holders.OrderByDescending(static each => each.ShareOfValues()).ToArray())
            {
                if (!budget.HasTooManyValues) return;
                holder.Drop();
            }
        }

        private double ShareOfValues() => _deliveries!.Sum(delivery => budget._values.ShareOf(delivery.Outputs));
    }
}
