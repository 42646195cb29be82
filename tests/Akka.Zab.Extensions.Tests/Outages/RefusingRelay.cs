using System.Collections.Concurrent;
using Akka.Zab.Client;
using Akka.Zab.Client.Jute;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Extensions.Tests.Outages;

/// <summary>Forwards connections to a server, and fails a chosen request with an error or a real expiry.</summary>
internal sealed class RefusingRelay(OneServer server, ZabError error) : FrameRelay(server.Endpoint)
{
    private readonly TaskCompletionSource _refused = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile OpCode[] _operations = [];
    private int _left = 1;

    public Task Refused => _refused.Task;

    /// <summary>Fails the next request of one of these kinds.</summary>
    public void Refuse(params OpCode[] operations) => _operations = operations;

    /// <summary>
    /// Fails the listing on which a lock at a new path depends. Two optional ones precede it, behind its creates.
    /// </summary>
    public void RefuseListingOfLock()
    {
        _left = error == ZabError.SessionExpired ? 1 : 3;
        Refuse(OpCode.GetChildren, OpCode.GetChildren2);
    }

    /// <summary>Fails a lookup's listing. The registry's comes first, and may be unreadable.</summary>
    public void RefuseListingOfService()
    {
        _left = error == ZabError.NoAuth ? 2 : 1;
        Refuse(OpCode.GetChildren, OpCode.GetChildren2);
    }

    protected override (Filter Request, Filter Reply) Open(long session)
    {
        var (refusedXids, isExpired) = (new ConcurrentBag<int>(), false);
        return (Request, Reply);

        byte[]? Request(byte[] frame)
        {
            var (xid, operation) = (IntAt(frame, 0), (OpCode)IntAt(frame, 4));
            // Nobody reads the reply to the release of a pin, which can still be in flight after a load.
            var isUnpin = operation == OpCode.PinnedRead && IntAt(frame, 16) == (int)PinStep.Close;
            var left = _operations.Contains(operation) && !isUnpin ? Interlocked.Decrement(ref _left) : -1;
            if (left < 0) return isExpired ? null : frame;
            if (left == 0) _refused.SetResult();
            if (error == ZabError.SessionExpired)
            {
                isExpired = true;
                server.Ensemble.ExpireSessionAsync(session).Forget();
                return null;
            }
            refusedXids.Add(xid);
            // A sync takes the place of a write, so that the error arrives in order and nothing changes.
            return operation is OpCode.Create or OpCode.Create2 or OpCode.Delete or OpCode.Multi
                ? Frame.Request(xid, (int)OpCode.Sync).String("/").Bytes
                : frame;
        }

        byte[] Reply(byte[] frame) =>
            refusedXids.Contains(IntAt(frame, 0)) ? [.. frame[..12], .. new Frame().Int((int)error).Bytes] : frame;
    }
}
