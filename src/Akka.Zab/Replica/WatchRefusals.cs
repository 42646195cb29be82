using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>Counts the watches that the memory limit refuses, and logs at most one warning a minute.</summary>
internal sealed class WatchRefusals(ILoggingAdapter log, TimeProvider time)
{
    private static readonly TimeSpan WarnEvery = TimeSpan.FromMinutes(1);
    private static readonly ErrorReply Refusal = new(ZabError.SystemError);

    private long? _warnedAt;

    public long Count { get; private set; }

    /// <summary>Records that a request's watch is refused, and returns the reply.</summary>
    public Reply Refuse(Attachment client, WatchTable watches)
    {
        Record(client, watches, "is refused a watch, with the error -1");
        return Refusal;
    }

    /// <summary>Records that a reconnecting client's watches do not fit.</summary>
    public void RefuseRestore(Attachment client, WatchTable watches) =>
        Record(client, watches, "is disconnected, because its watches cannot be restored");

    private void Record(Attachment client, WatchTable watches, string outcome)
    {
        Count++;
        if (_warnedAt is { } at && time.GetElapsedTime(at) < WarnEvery) return;
        _warnedAt = time.GetTimestamp();
        log.Warning(
            "Session 0x{0:x} {1}: its watches take {2:0.0#} MiB, and all watches {3:0.0#} MiB of {4:0.0#} MiB "
            + "(akka.zab.memory.max-watches), of which one connection gets at most two thirds. Use fewer watches, "
            + "such as one recursive watch, or give the server more memory.",
            client.SessionId, outcome, MiB(watches.BytesOf(client.Connection)), MiB(watches.Bytes),
            MiB(watches.MaxBytes));
    }

    private static double MiB(long bytes) => bytes / 1048576.0;
}
