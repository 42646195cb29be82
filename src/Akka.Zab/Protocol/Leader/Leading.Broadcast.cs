using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Broadcast: writes are gathered, judged against the head, proposed a batch at a time while earlier ones are being
/// made durable, and committed when a quorum holds them. Requests that make no transaction are answered when a quorum has
/// confirmed this leader, and what they were judged against has been applied.
/// </summary>
internal sealed partial class Leading
{
    private static readonly Func<long, long, WriteRequest, Identities, bool, OriginWrite> MakeWrite =
        static (session, request, operation, who, local) =>
            new OriginWrite(0, session, request, operation, who, local);

    private const int MaxReapedAtOnce = 10_000;

    private readonly Queue<Unconfirmed> unconfirmed = new();
    private readonly Dictionary<int, AnswerEncoder> remoteAnswers = [];
    private readonly List<Answer> localAnswers = [];
    private readonly JournalBacklog backlog = new();
    private Proposer? proposer;
    private long announced;
    private bool flushing;

    /// <summary>
    /// An answer that says how things are, a refusal too: another leader may have changed them, of which this one has not
    /// heard.
    /// </summary>
    /// <param name="Question">The first question to the quorum that is asked after it was judged.</param>
    /// <param name="Proposed">The last transaction that had been proposed before.</param>
    private readonly record struct Unconfirmed(long Question, long Proposed, int Origin, Answer Answer, bool IsSync);

    /// <summary>There is a head: from here on writes are judged and clients are served.</summary>
    private void Serve(ZnodeTree tree)
    {
        Invariant.Holds(
            tree.LastZxid == History.LastZxid, "the head has all of history", tree.LastZxid, History.LastZxid);
        proposer = new Proposer(tree, Epoch, Settings.Rules, Settings.MaxTransactionBytes);
        Peer.Timers.StartPeriodicTimer(PeerTimer.Reap, PeerTimer.Reap, Settings.ReapInterval);
        announced = History.Committed;
        RecordIfNew(tree);
        foreach (var (id, session) in tree.Sessions)
            Watch(id, session.TimeoutMs);
        Peer.AnnounceServing(true);
        Flush();
    }

    private void OnWrites(SubmitWrites writes)
    {
        if (!Peer.Serving)
            return;
        foreach (var write in writes.Writes)
        {
            gathered.Add(new OriginWrite(
                Self, writes.SessionId, write.RequestId, write.Operation, writes.Who, writes.Local));
        }

        FlushSoon();
    }

    private void OnForwarded(LearnerLink learner, ForwardWrites writes)
    {
        var forwarded = RequestCodec.Decode(writes.Bytes, MakeWrite);
        foreach (var write in forwarded)
        {
            if (MessageCheck.WhyNot(write) is { } reason)
                throw new InvalidDataException(reason);
        }

        foreach (var write in forwarded)
            gathered.Add(write with { Origin = learner.Server });
        FlushSoon();
    }

    /// <summary>Proposes to delete the containers and znodes with a time to live that are due.</summary>
    private void Reap()
    {
        if (proposer is null)
            return;
        var maxNeverUsedMs = (long)Settings.MaxNeverUsed.TotalMilliseconds;
        foreach (var path in proposer.FindDue(Peer.WallClock, maxNeverUsedMs, MaxReapedAtOnce))
            gathered.Add(new OriginWrite(Self, 0, 0, new Reap(path, maxNeverUsedMs)));
        if (gathered.Count > 0)
            FlushSoon();
    }

    private void FlushSoon()
    {
        if (flushing || !MayPropose)
            return;
        flushing = true;
        Peer.FlushSoon();
    }

    private bool MayPropose => HasRoom && (gathered.Bytes >= Settings.MaxBatchBytes
        || Gathering.IsEnough(gathered.Count, window.OutstandingTxns, isJournalBusy: History.Durable < History.Issued));

    private bool HasRoom => ending is null && handOver is null && window.OutstandingBatches < Settings.MaxOutstandingBatches
        && window.OutstandingBytes < Settings.MaxOutstandingBytes
        && backlog.Bytes < Math.Max(Settings.MaxBehind, Settings.MaxOutstandingBytes);

    /// <summary>
    /// Judges what was gathered, as far as it may be proposed now. What is left waits for the journal or the next commit.
    /// </summary>
    private void Flush()
    {
        if (proposer is null)
            return;
        if (gathered.Count > 0)
            Peer.Metrics.WritesWaiting.Record(gathered.Count);
        while (gathered.Count > 0 && MayPropose)
        {
            if (proposer.Counter >= Settings.LastCounter)
            {
                // A new epoch has to begin; what is proposed already is committed first.
                if (window.OutstandingBatches == 0)
                    StepDown($"epoch {Epoch} has no zxids left");
                break;
            }

            var began = Peer.Metrics.Judging.Begin();
            JudgeBatch(proposer);
            Peer.Metrics.Judging.End(began);
            if (proposer.HasBatch)
                Propose(proposer.TakeBatch(out var txns), txns);
        }

        SendAnswers();
        AskIfWaiting();
    }

    private void JudgeBatch(Proposer proposer)
    {
        var time = Peer.WallClock;
        proposer.LimitTree(MaxTreeBytes);
        while (proposer.BatchBytes < Settings.MaxBatchBytes && proposer.Counter < Settings.LastCounter
            && gathered.TryTake(out var write))
        {
            switch (proposer.Judge(write, time, out var answer))
            {
                case JudgedAs.Answered:
                    if (answer is ErrorReply { Error: ZabError.SystemError } or MultiReply { Error: ZabError.SystemError })
                        OnTreeFull(proposer);
                    AnswerWhenConfirmed(proposer, write, answer!);
                    break;
                case JudgedAs.ToBeConfirmed:
                    AnswerWhenConfirmed(proposer, write, answer!);
                    gathered.HoldBehindSync(write.SessionId);
                    // A client that holds something goes by what the leader has heard of it.
                    Touch(write.SessionId);
                    break;
                case JudgedAs.SessionOpened:
                    Watch(write.SessionId, ((OpenSession)write.Operation).TimeoutMs);
                    break;
                case JudgedAs.SessionAttached:
                    Watch(write.SessionId, ((ReattachSession)write.Operation).TimeoutMs);
                    if (answer is not null)
                        AnswerWhenConfirmed(proposer, write, answer);
                    break;
                case JudgedAs.SessionClosed:
                    expiry.Untrack(write.SessionId);
                    break;
                case JudgedAs.SessionClosing:
                    gathered.Return(write);
                    break;
                case JudgedAs.OfTheEnsemble:
                    JudgeOfTheEnsemble(proposer, write, time);
                    if (!HasRoom)
                        return;
                    break;
            }
        }
    }

    private void OnTreeFull(Proposer proposer)
    {
        Peer.Metrics.WritesOverTreeLimit.Add(1);
        if (treeLimit.WarningAt(Peer.Now, proposer.Footprint) is { } warning)
            Log.Warning("Server {0}: {1}", Self, warning);
    }

    private void AnswerWhenConfirmed(Proposer proposer, in OriginWrite write, Reply reply) => unconfirmed.Enqueue(new(
        confirmation.Asked + 1, History.LastZxid, write.Origin,
        new Answer(write.SessionId, write.RequestId, proposer.Last, reply), write.Operation is Sync));

    private void Propose(TxnBatch batch, LoggedTxn[] txns)
    {
        History.Take(batch, txns);
        window.Propose(batch);
        backlog.Add(batch);
        Peer.Metrics.Proposals.Add(batch.Count);
        Peer.Metrics.TxnsMade.Add(batch.Count);
        Peer.ProposalSizes.Add(batch.Bytes.Length);
        announced = window.Committed;
        if (TxnCodec.IsReconfig(batch))
            Promote(batch.FirstZxid - 1);
        foreach (var learner in learners.Values)
        {
            if (!learner.Votes || learner.Phase < LearnerPhase.Establishing)
                continue;
            learner.SentUpTo = batch.LastZxid;
            learner.Send(new Propose(
                learner.Link, learner.Next(), batch.FirstZxid, batch.LastZxid, batch.Bytes, window.Committed));
        }

        // Last, because the way to the others' disks is longer than to the leader's own.
        afterDurable.Acknowledge(History.Write(batch), batch.LastZxid);
        RenewHeadNowAndThen(batch.Bytes.Length);
    }

    /// <summary>
    /// The leader's own acknowledgement: by the same rule as everybody's, when its journal holds the batch.
    /// </summary>
    private void AcknowledgeOwn(long zxid)
    {
        backlog.Written(zxid);
        window.Acknowledge(Self, zxid);
        Advance();
        if (gathered.Count > 0)
            FlushSoon();
    }

    /// <summary>
    /// Commits what a quorum holds. The next batch takes the news along if there is one; otherwise it goes alone.
    /// </summary>
    private void Advance()
    {
        var before = window.Committed;
        if (!established || !window.Advance())
            return;
        MeasureCommit(before);
        // Before what the same sessions have asked for since.
        ReleaseConfirmed();
        // What is judged next has to know which ensemble it is.
        if (!Membership.IsSettled)
            History.Commit(window.Committed);
        Flush();
        var alone = announced < window.Committed;
        announced = window.Committed;
        foreach (var learner in learners.Values)
        {
            if (learner.Phase != LearnerPhase.Serving)
                continue;
            if (!learner.Votes)
                InformOf(learner);
            else if (alone)
                learner.Send(new Commit(learner.Link, learner.Next(), window.Committed));
        }

        // Last, as its own journal: two thirds of the clients are with the others.
        History.Commit(window.Committed);
        History.Trim(LeastAcknowledged());
        DropSlow();
        OnCommitted();
    }

    private long LeastAcknowledged()
    {
        var least = long.MaxValue;
        foreach (var learner in learners.Values)
        {
            if (learner.Phase >= LearnerPhase.Establishing)
                least = Math.Min(least, learner.Acknowledged);
        }

        return least;
    }

    /// <summary>
    /// What was sent to a learner and is not acknowledged is kept in memory, within bounds. One that falls behind them
    /// joins anew, and catches up at its own pace; the others never wait for it.
    /// </summary>
    private void DropSlow()
    {
        List<LearnerLink>? slow = null;
        foreach (var learner in learners.Values)
        {
            if (learner.Phase >= LearnerPhase.Establishing && IsTooFarBehind(learner))
                (slow ??= []).Add(learner);
        }

        foreach (var learner in slow ?? [])
            Drop(learner, "its journal is too far behind");
    }

    // What a learner has not acknowledged waits in its memory too, and it may have less than the leader.
    private bool IsTooFarBehind(LearnerLink learner) => learner.Acknowledged < History.Log.Base
        || (learner.MaxBehind < Settings.MaxBehind && learner.MaxBehind < History.Log.Bytes && learner.Acknowledged < window.Committed
            && History.Log.After(learner.Acknowledged).Bytes - window.OutstandingBytes > learner.MaxBehind);

    /// <summary>An observer is sent what is committed, as a whole.</summary>
    private void InformOf(LearnerLink observer)
    {
        if (observer.ProposedUpTo != 0)
        {
            var committed = Math.Min(observer.ProposedUpTo, window.Committed);
            observer.Send(new Commit(observer.Link, observer.Next(), committed));
            if (committed == observer.ProposedUpTo)
                observer.ProposedUpTo = 0;
        }

        foreach (var batch in History.Log.Between(observer.SentUpTo, window.Committed))
        {
            observer.SentUpTo = batch.LastZxid;
            observer.Send(new Inform(observer.Link, observer.Next(), batch.FirstZxid, batch.LastZxid, batch.Bytes));
        }
    }

    private void Answer(int origin, in Answer answer)
    {
        if (origin == Self)
        {
            localAnswers.Add(answer);
            return;
        }

        if (!remoteAnswers.TryGetValue(origin, out var answers))
            remoteAnswers.Add(origin, answers = new AnswerEncoder());
        answers.Add(answer.SessionId, answer.RequestId, answer.After, answer.Reply);
    }

    private void SendAnswers()
    {
        if (localAnswers.Count > 0)
        {
            Context.Replica.Tell(new DeliverAnswers([.. localAnswers]), Peer.Me);
            localAnswers.Clear();
        }

        foreach (var (server, answers) in remoteAnswers)
        {
            if (answers.Count == 0)
                continue;
            var bytes = answers.Finish();
            if (learners.TryGetValue(server, out var learner) && learner.Phase == LearnerPhase.Serving)
                learner.Send(new ForwardAnswers(learner.Link, learner.Next(), bytes));
        }
    }

    /// <summary>One question serves every answer that waits for one to be asked.</summary>
    private void AskIfWaiting()
    {
        if (unconfirmed.Count > 0 && !confirmation.IsAsking)
            Ask();
    }

    private void Ask()
    {
        var question = confirmation.Ask();
        foreach (var learner in learners.Values)
        {
            if (learner.Phase > LearnerPhase.Informed)
                learner.Send(new PeerPing(learner.Link, learner.Next(), question));
        }

        ReleaseConfirmed();
    }

    private void OnPong(LearnerLink learner, PeerPong pong)
    {
        Claim.Holds(
            pong.Question <= confirmation.Asked, "what is answered was asked", pong.Question, confirmation.Asked);
        foreach (var session in pong.Touched)
            Touch(session);
        if (!learner.Votes || learner.Phase < LearnerPhase.Established)
            return;
        confirmation.Answer(learner.Server, pong.Question);
        ReleaseConfirmed();
    }

    /// <summary>
    /// A quorum confirms the leader when it answers a question, or holds a batch, that was sent after the judgement.
    /// </summary>
    private void ReleaseConfirmed()
    {
        if (unconfirmed.Count == 0)
            return;
        while (unconfirmed.TryPeek(out var waiting)
            && (waiting.Question <= confirmation.Confirmed || waiting.Proposed < window.Committed))
        {
            unconfirmed.Dequeue();
            Answer(waiting.Origin, waiting.Answer);
            if (waiting.IsSync)
                gathered.SyncIsAnswered(waiting.Answer.SessionId);
        }

        SendAnswers();
        AskIfWaiting();
        if (gathered.Count > 0)
            FlushSoon();
    }
}
