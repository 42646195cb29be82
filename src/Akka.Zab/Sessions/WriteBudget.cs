using Akka.Zab.Client;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Protocol;

namespace Akka.Zab.Sessions;

/// <summary>
/// Bounds the bytes of writes in flight of all Akka clients of a server. These clients share their transport with the other
/// servers, so the server cannot stop reading from them and refuses instead.
/// </summary>
/// <param name="limit">In bytes.</param>
internal sealed class WriteBudget(long limit)
{
    /// <summary>A client without writes in flight may always send one of this size, so that locks keep working.</summary>
    private const int SmallBytes = 16 << 10;

    private readonly long _limit = limit;
    private long _used;

    /// <summary>The writes in flight of one connection. Not thread-safe.</summary>
    internal sealed class Account(WriteBudget budget)
    {
        private readonly Dictionary<long, int> _inFlight = [];
        private long _bytes;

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
            bytes += identityBytes;
            _inFlight[requestId] = bytes;
            _bytes += bytes;
            Interlocked.Add(ref budget._used, bytes);
            return true;
        }

        /// <summary>Releases an answered request; ignores one that was not counted.</summary>
        public void Release(long requestId)
        {
            if (!_inFlight.Remove(requestId, out var bytes)) return;
            _bytes -= bytes;
            Interlocked.Add(ref budget._used, -bytes);
        }

        /// <summary>Releases all writes when the connection ends.</summary>
        public void Close()
        {
            foreach (var requestId in _inFlight.Keys) Release(requestId);
        }
    }
}
