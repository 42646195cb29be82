using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Protocol;

namespace Akka.Zab.Sessions;

/// <summary>
/// Bounds the bytes in flight of all Akka clients of a server, for writes or for setWatches. These clients share their
/// transport with the other servers, so the server cannot stop reading from them and refuses instead.
/// </summary>
/// <param name="limit">In bytes.</param>
internal sealed class InFlightBudget(long limit)
{
    /// <summary>A client without writes in flight may always send one of this size, so that locks keep working.</summary>
    private const int SmallBytes = 16 << 10;

    // A string's header, and the reference to it.
    private const int BytesOfPath = 32;

    private readonly long _limit = limit;
    private long _used;

    /// <summary>The requests in flight of one connection. Not thread-safe.</summary>
    internal sealed class Account(InFlightBudget budget)
    {
        private readonly Dictionary<long, long> _inFlight = [];
        private long _bytes;

        /// <summary>True if the budget is used up, and this connection has more in flight than any window.</summary>
        public bool IsOverdrawn => _bytes >= ClientLink.Window && Volatile.Read(ref budget._used) >= budget._limit;

        /// <summary>Counts watches until <see cref="Release"/>.</summary>
        public void Add(long requestId, SetWatches watches)
        {
            var paths = watches.Data.Concat(watches.Exist).Concat(watches.Children).Concat(watches.Persistent)
                .Concat(watches.Recursive);
            Add(requestId, paths.Sum(static path => BytesOfPath + (sizeof(char) * (long)path.Length)));
        }

        /// <summary>Counts a write until <see cref="Release"/>. False if it has to be refused.</summary>
        /// <param name="requestId">The request.</param>
        /// <param name="write">The write.</param>
        /// <param name="identityBytes">The identities that a follower forwards with it.</param>
        public bool TryTake(long requestId, WriteRequest write, int identityBytes = 0)
        {
            var bytes = PendingWrites.SizeOf(write);
            var isExempt = write is CloseSession || (bytes <= SmallBytes
                && (_inFlight.Count == 0 || (write is Delete or Sync && _bytes < ClientLink.Window)));
            if (!isExempt && Volatile.Read(ref budget._used) >= budget._limit) return false;
            Add(requestId, bytes + identityBytes);
            return true;
        }

        /// <summary>Releases an answered request; ignores one that was not counted.</summary>
        public void Release(long requestId)
        {
            if (!_inFlight.Remove(requestId, out var bytes)) return;
            _bytes -= bytes;
            Interlocked.Add(ref budget._used, -bytes);
        }

        /// <summary>Releases all requests when the connection ends.</summary>
        public void Close()
        {
            foreach (var requestId in _inFlight.Keys) Release(requestId);
        }

        private void Add(long requestId, long bytes)
        {
            _inFlight[requestId] = bytes;
            _bytes += bytes;
            Interlocked.Add(ref budget._used, bytes);
        }
    }
}
