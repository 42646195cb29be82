using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;

namespace Akka.Zab.Sessions;

/// <summary>Warns once for each server about a write that the client port would refuse for its size.</summary>
internal sealed class LargeWriteWarning
{
    private int _hasWarned;

    /// <summary>Logs the warning if this is the first write above the limit. Thread-safe.</summary>
    public void Check(Request request, int limit, long sessionId, IActorContext context)
    {
        if (_hasWarned != 0 || request is not WriteRequest || RequestCheck.Oversized(request, limit) is null) return;
        if (Interlocked.Exchange(ref _hasWarned, 1) != 0) return;
        context.GetLogger().Warning(
            "Session 0x{0:x} sent a write of more than {1} bytes. ZooKeeper clients may be unable to read such a value "
            + "(jute.maxbuffer). Set akka.zab.client-port.max-request to apply one limit to all clients. "
            + "This warning is logged once.", sessionId, limit);
    }
}
