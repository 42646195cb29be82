using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Replies that come with no transaction: syncs, and refusals that are not logged. Such a reply states something about
/// the tree, which a newer leader may have changed already. So it waits until a quorum has confirmed this leader, by
/// answering a ping or by acknowledging a batch that was sent after the validation.
/// </summary>
internal sealed class ConfirmedAnswers(
    PeerHost host, PeerHistory history, Membership membership, LearnerSet learners, Broadcast broadcast,
    WriteBatcher batcher) : PeerComponent(host)
{
    private readonly QuorumConfirmation confirmation = new(host.Context.Self, membership);
    private readonly Queue<Unconfirmed> unconfirmed = new();
    private readonly Dictionary<int, AnswerEncoder> remote = [];
    private readonly List<Answer> local = [];
    private bool wasInDoubt;

    /// <param name="Question">The number of the first ping after the validation.</param>
    /// <param name="Proposed">The last zxid that was proposed before the validation.</param>
    /// <param name="Origin">The server that the client is connected to.</param>
    /// <param name="Answer">The reply.</param>
    /// <param name="IsSync">
    /// True if later writes of the session wait for it. They do not wait for a refused sync.
    /// </param>
    private readonly record struct Unconfirmed(long Question, long Proposed, int Origin, Answer Answer, bool IsSync);

    public bool IsEmpty => unconfirmed.Count == 0;

    public int PendingSyncs => unconfirmed.Count(static waiting => waiting.IsSync);

    /// <summary>
    /// Queues a reply. The client's server delivers it only after it has applied all that the write was validated
    /// against.
    /// </summary>
    public void Add(Proposer proposer, in OriginWrite write, Reply reply) => unconfirmed.Enqueue(new(
        confirmation.Asked + 1, history.LastZxid, write.Origin,
        new Answer(write.SessionId, write.RequestId, proposer.Last, reply), reply is SyncReply));

    /// <summary>
    /// True if a reply for this server has to arrive before it commits up to <paramref name="zxid"/>, where the session's next
    /// write may be. A sync does not count: the writes behind it are not proposed until it is answered.
    /// </summary>
    public bool MustPrecede(int server, long zxid)
    {
        foreach (var waiting in unconfirmed)
        {
            if (waiting.Proposed >= zxid)
                break;
            if (waiting.Origin == server && !waiting.IsSync)
                return true;
        }

        return false;
    }

    /// <summary>Sends a reply that needs no confirmation.</summary>
    public void SendNow(Proposer proposer, in OriginWrite write, Reply reply)
    {
        Buffer(write.Origin, new Answer(write.SessionId, write.RequestId, proposer.Last, reply));
        SendBuffered();
    }

    /// <summary>Pings the learners if replies wait and no ping is in flight. One ping serves all of them.</summary>
    public void PingIfNeeded()
    {
        if (unconfirmed.Count > 0 && !confirmation.IsAsking)
            Ping();
    }

    /// <summary>True if a quorum has answered this ping or a later one.</summary>
    public bool IsConfirmed(long question) => question <= confirmation.Confirmed;

    /// <summary>Pings the learners, and returns the number of the ping.</summary>
    public long Ping(bool collects = false)
    {
        if (MayBeReplaced())
            return confirmation.Asked + 1;
        var question = confirmation.Ask();
        foreach (var learner in learners.All)
        {
            if (learner.Phase > LearnerPhase.Informed)
                learner.Send(new PeerPing(learner.Link, learner.Next(), question) { Collects = collects });
        }

        ReleaseConfirmed();
        return question;
    }

    public void OnPong(LearnerLink learner, long question)
    {
        LinkCheck.Holds(
            question <= confirmation.Asked, "a pong answers a ping that was sent", question, confirmation.Asked);
        if (!learner.Votes || learner.Phase < LearnerPhase.Established)
            return;
        confirmation.Answer(learner.Server, question);
        ReleaseConfirmed();
    }

    /// <summary>Discards the confirmations of a server.</summary>
    public void RemoveVoter(int server) => confirmation.Leave(server);

    /// <summary>Discards the replies for a server whose link has ended, so that none arrives on its next link.</summary>
    public void Discard(int server)
    {
        for (var left = unconfirmed.Count; left > 0; left--)
        {
            var waiting = unconfirmed.Dequeue();
            if (waiting.Origin != server)
                unconfirmed.Enqueue(waiting);
            else if (waiting.IsSync)
                batcher.Pending.SyncIsAnswered(waiting.Answer.SessionId);
        }

        batcher.ScheduleFlush();
    }

    public void ReleaseConfirmed()
    {
        if (unconfirmed.Count == 0)
            return;
        while (unconfirmed.TryPeek(out var waiting)
            && (waiting.Question <= confirmation.Confirmed || waiting.Proposed < broadcast.Committed))
        {
            unconfirmed.Dequeue();
            Buffer(waiting.Origin, waiting.Answer);
            if (waiting.IsSync)
                batcher.Pending.SyncIsAnswered(waiting.Answer.SessionId);
        }

        SendBuffered();
        PingIfNeeded();
        batcher.ScheduleFlush();
    }

    /// <summary>Nobody tells the only voter of a successor, so its journal's lock stands in for a quorum.</summary>
    private bool MayBeReplaced()
    {
        var isInDoubt = !Context.IsOnlyWriter() && membership.IsReachedBy(new ServerSet(Self));
        if (isInDoubt && !wasInDoubt)
        {
            Log.Warning(
                "The database does not confirm this server's lock on its journal. Syncs wait, and clients' locks are "
                + "not renewed, because another process may have taken over.");
        }

        return wasInDoubt = isInDoubt;
    }

    private void Buffer(int origin, in Answer answer)
    {
        if (origin == Self)
        {
            local.Add(answer);
            return;
        }

        if (!remote.TryGetValue(origin, out var answers))
            remote.Add(origin, answers = new AnswerEncoder());
        answers.Add(answer.SessionId, answer.RequestId, answer.After, answer.Reply);
    }

    private void SendBuffered()
    {
        if (local.Count > 0)
        {
            Context.Replica.Tell(new DeliverAnswers([.. local]), Host.Me);
            local.Clear();
        }

        foreach (var (server, answers) in remote)
        {
            if (answers.Count == 0)
                continue;
            var bytes = answers.Finish();
            if (learners.OfServer(server) is { Phase: LearnerPhase.Serving } learner)
                learner.Send(new ForwardAnswers(learner.Link, learner.Next(), bytes));
        }
    }
}
