using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Replica;

/// <summary>
/// Tells the sessions of a replica when their connections are held, and when they resume. Call it only when all results are
/// flushed, because a session takes a write without a result for one that was not committed.
/// </summary>
internal sealed class Suspensions(Attachments attachments, IActorRef replica)
{
    private static readonly SessionDropped NotServing = new(DisconnectReason.NotServing);

    private long _resumesAt = long.MaxValue;

    /// <summary>The service period.</summary>
    public int Period { get; private set; }

    /// <summary>True from the loss of the leader until the server serves again or gives up its connections.</summary>
    public bool IsHolding { get; private set; }

    /// <summary>Follows a change of the service. False if the connections are given up.</summary>
    public bool Change(ClientsServed served)
    {
        var keeps = served.Serving ? !IsHolding || served.ResumesAt is not null : served.Holds;
        (Period, IsHolding) = (served.Period, served.Holds);
        if (served.ResumesAt is not null || !served.Serving) _resumesAt = served.ResumesAt ?? long.MaxValue;
        if (!IsHolding) return keeps;
        foreach (var attachment in attachments.All) Suspend(attachment, served.Silence);
        return true;
    }

    /// <summary>Holds a connection, unless it is held already.</summary>
    public void Suspend(Attachment attachment, TimeSpan silence = default)
    {
        if (attachment.IsSuspended) return;
        attachment.IsSuspended = true;
        attachment.Direct.Announce();
        attachment.Session.Tell(new SessionSuspended(silence), replica);
    }

    /// <summary>Resumes the held connections if the tree has every write that they may have had in flight.</summary>
    public void ResumeIfSettled(ZnodeTree tree)
    {
        if (tree.LastZxid < _resumesAt) return;
        _resumesAt = long.MaxValue;
        foreach (var attachment in attachments.All.Where(static attachment => attachment.IsSuspended))
        {
            attachment.IsSuspended = false;
            attachment.Session.Tell(
                attachment.IsSuperseded
                    ? new SessionDropped(DisconnectReason.SessionMoved)
                    : new SessionResumed(Period, tree.TryGetSession(attachment.SessionId, out _)),
                replica);
        }
    }

    /// <summary>Ends the held connections, before the replica forgets them.</summary>
    public void DropAll()
    {
        foreach (var attachment in attachments.All.Where(static attachment => attachment.IsSuspended))
            attachment.Session.Tell(NotServing, replica);
    }
}
