using System.Net;
using Akka.Zab.Client.Jute;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Forwards connections to a server, and counts the requests and what the server sends.</summary>
internal sealed class CountingRelay(IPEndPoint server) : FrameRelay(server)
{
    private long _bytes;
    private long _requests;
    private long _reads;
    private long _addedWatches;

    public long BytesReceived => Interlocked.Read(ref _bytes);

    public long Requests => Interlocked.Read(ref _requests);

    /// <summary>The requests for the data, stat or ACL of one znode.</summary>
    public long Reads => Interlocked.Read(ref _reads);

    /// <summary>The requests for a persistent watch.</summary>
    public long AddedWatches => Interlocked.Read(ref _addedWatches);

    /// <summary>Receives the number of each request before it is forwarded.</summary>
    public Action<long>? OnRequest { get; set; }

    /// <summary>The number of a request from which on its connection delivers nothing to the client.</summary>
    public long? DropsRepliesFrom { get; set; }

    protected override (Filter Request, Filter Reply) Open(long session)
    {
        var isDropping = false;
        return (Request, Reply);

        byte[] Request(byte[] frame)
        {
            // Pings have a negative xid.
            if (IntAt(frame, 0) <= 0) return frame;
            var number = Interlocked.Increment(ref _requests);
            if ((OpCode)IntAt(frame, 4) is OpCode.Exists or OpCode.GetData or OpCode.GetAcl)
                Interlocked.Increment(ref _reads);
            if ((OpCode)IntAt(frame, 4) is OpCode.AddWatch) Interlocked.Increment(ref _addedWatches);
            OnRequest?.Invoke(number);
            if (number == DropsRepliesFrom) Volatile.Write(ref isDropping, true);
            return frame;
        }

        byte[]? Reply(byte[] frame)
        {
            Interlocked.Add(ref _bytes, sizeof(int) + frame.Length);
            return Volatile.Read(ref isDropping) ? null : frame;
        }
    }
}
