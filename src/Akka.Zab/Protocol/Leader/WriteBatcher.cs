using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Collects the writes that reach the leader, and decides when the next batch is due. A flush is a message to the peer itself,
/// so a batch takes everything that is in the mailbox, and no timer delays a single write.
/// </summary>
internal sealed class WriteBatcher(
    PeerHost host, PeerHistory history, ServingState serving, LeaderTerm term, Broadcast broadcast)
    : PeerComponent(host)
{
    private static readonly Func<long, long, WriteRequest, Identities, bool, OriginWrite> MakeWrite =
        static (session, request, operation, who, local) => new OriginWrite(0, session, request, operation, who, local);

    private bool isFlushScheduled;

    public PendingWrites Pending { get; } = new(host.Context.Settings.MaxPendingBytes);

    /// <summary>True during a leadership transfer, when nothing is proposed.</summary>
    public bool IsPaused { get; set; }

    /// <summary>True if a batch may be proposed now, however small.</summary>
    public bool HasRoom => !term.IsEnding && !IsPaused && broadcast.HasRoom;

    /// <summary>True if a batch may be proposed now, and the pending writes are enough for one.</summary>
    /// <remarks>On a slow disk any number is enough, because an idle disk costs more than a small batch.</remarks>
    public bool IsDue => HasRoom && (Pending.Bytes >= Settings.MaxBatchBytes || history.Health.IsSlowAndIdle
        || Batching.IsEnough(Pending.Count, broadcast.TxnsInFlight, isJournalBusy: history.Durable < history.Issued));

    /// <summary>Adds writes of this server's clients.</summary>
    public void Add(SubmitWrites writes)
    {
        if (!serving.Accepts(writes))
            return;
        foreach (var write in writes.Writes)
            Pending.Add(new OriginWrite(Self, writes.SessionId, write.RequestId, write.Operation, writes.Who, writes.Local));
        ScheduleFlush();
    }

    /// <summary>Adds writes that a learner has forwarded.</summary>
    /// <exception cref="InvalidDataException">One of them is invalid; none is added.</exception>
    public void Add(LearnerLink learner, ForwardWrites writes)
    {
        var forwarded = RequestCodec.Decode(writes.Bytes, MakeWrite);
        foreach (var write in forwarded)
        {
            if (MessageCheck.WhyNot(write) is { } reason)
                throw new InvalidDataException(reason);
        }

        foreach (var write in forwarded)
            Pending.Add(write with { Origin = learner.Server });
        ScheduleFlush();
    }

    /// <summary>Adds a write of the leader itself, which gets no reply. The caller schedules the flush.</summary>
    public void AddOwn(WriteRequest operation) => Pending.Add(new OriginWrite(Self, 0, 0, operation));

    public void ScheduleFlush()
    {
        if (isFlushScheduled || Pending.Count == 0 || !IsDue)
            return;
        isFlushScheduled = true;
        Host.FlushSoon();
    }

    /// <summary>Notes that the scheduled flush has arrived.</summary>
    public void FlushArrived() => isFlushScheduled = false;
}
