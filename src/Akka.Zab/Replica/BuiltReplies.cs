using Akka.Zab.Client;

namespace Akka.Zab.Replica;

/// <summary>
/// Limits the replies that a replica builds for one of its messages. Expensive reads take turns, but all that precede a
/// write of their session must run before it, and no connection sees their replies until then.
/// </summary>
/// <param name="maxTreeBytes">The memory limit of the tree, from which this limit is derived.</param>
internal sealed class BuiltReplies(long maxTreeBytes)
{
    // A connection may always build this much, so that it is not refused because of another.
    private const int OwnBytes = 1 << 20;

    private readonly long _limit = Math.Clamp(maxTreeBytes / 2, 16 << 20, 64 << 20);
    private long _bytes;

    /// <summary>Returns the error for a read that does not fit any more; otherwise null.</summary>
    public ErrorReply? Refusal(Attachment attachment, ReadRequest read) =>
        _bytes <= _limit || attachment.BuiltBytes <= OwnBytes ? null : read switch
        {
            // The client then reads the current state, which it would not do after another error.
            ResumeWatch => new ErrorReply(ZabError.ChangesForgotten),
            GetChildrenPage or GetEphemerals or GetAcl or GetResults or MultiRead
                or PinnedRead { Step: not PinStep.Close } => new ErrorReply(ZabError.ThrottledOp),
            _ => null,
        };

    /// <summary>Counts a reply, and the events that its read has queued.</summary>
    public void Add(Attachment attachment, Reply reply, int events)
    {
        var bytes = OutputSize.Of(reply) + (events * OutputSize.Of(DoneReply.Instance));
        attachment.BuiltBytes += bytes;
        _bytes += bytes;
    }

    /// <summary>Starts again, after the replies were sent to their sessions.</summary>
    public void Reset() => _bytes = 0;
}
