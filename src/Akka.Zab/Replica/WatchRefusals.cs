using System.Globalization;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>Counts the watches that the memory limit refuses, and warns of them.</summary>
internal sealed class WatchRefusals(ILoggingAdapter log, TimeProvider time)
{
    private static readonly ErrorReply Refusal = new(ZabError.SystemError);

    private readonly LimitedLog _log = new(log, time);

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
        _log.Warn(nameof(WatchRefusals), string.Create(
            CultureInfo.InvariantCulture,
            $"Session 0x{client.SessionId:x} {outcome}: its watches take "
            + $"{MiB(watches.BytesOf(client.Connection)):0.0#} MiB, and all watches {MiB(watches.Bytes):0.0#} MiB of "
            + $"{MiB(watches.MaxBytes):0.0#} MiB (akka.zab.memory.max-watches), of which one connection gets at most "
            + $"two thirds. Use fewer watches, such as one recursive watch, or give the server more memory."),
            culprit: $"{client.SessionId}");
    }

    private static double MiB(long bytes) => bytes / 1048576.0;
}
