using System.Text;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>
/// Transactions that change who votes: reconfigurations and voter re-admissions. Each is a batch of its own.
/// </summary>
/// <remarks>
/// <para>
/// A reconfiguration sets <c>/zookeeper/config</c>. From its proposal until its commit, every decision needs a quorum of both the
/// old and the new configuration. New voters are sent proposals from then on. Former voters become observers and keep serving
/// their clients, even if they are no longer members.
/// </para>
/// <para>
/// A server that has lost its history joins as an observer. It is re-admitted as a voter by a transaction that is proposed after
/// it has joined, and that a quorum commits without it.
/// </para>
/// </remarks>
internal sealed class MembershipChanges(
    PeerHost host, PeerHistory history, Membership membership, LeaderTerm term, Bootstrap bootstrap,
    LearnerSet learners, Broadcast broadcast, WriteBatcher batcher, ConfirmedAnswers answers,
    LeadershipTransfer transfer, LeaderHeartbeats heartbeats) : PeerComponent(host)
{
    private Ensemble applied = membership.Active;

    /// <summary>Queues the writes that bring the tree's record of the ensemble up to date with the settings.</summary>
    public void RecordSettings(ZnodeTree tree)
    {
        if (Reconfiguration.ToRecord(Context.Ensemble, Membership.Recorded(tree), Context.Reconfigurable) is { } members)
            batcher.AddOwn(new RecordEnsemble(members));
        // New settings, such as those of a newer manifest, leave the stored addresses in place.
        if (ClientAddresses.AreIn(membership.Latest.Members) && !ClientAddresses.AreIn(Context.Ensemble.Members))
            Log.Warning("Server {0}: {1}", Self, ClientAddresses.Warning);
        // Data of format version 1 has no ensemble id.
        if (history.EnsembleId == 0 && Reconfiguration.HasAddresses(membership.Latest))
            batcher.AddOwn(new Readmit(0));
    }

    /// <summary>Queues the re-admission of a learner that is up to date, if it is ineligible or lacks the ensemble's id.</summary>
    public void ReadmitIfNeeded(LearnerLink learner)
    {
        if (learner.HasVote && (learner.KnowsEnsemble || history.EnsembleId == 0))
            return;
        batcher.AddOwn(new Readmit(learner.Link));
        batcher.ScheduleFlush();
    }

    /// <summary>Validates and proposes a write about the ensemble, or queues its refusal.</summary>
    public void Process(Proposer proposer, in OriginWrite write, long time)
    {
        if (proposer.HasBatch)
            broadcast.Propose(proposer);
        var error = write.Operation switch
        {
            Reconfigure reconfigure => Validate(proposer, write, reconfigure, time),
            TransferLeadership request => transfer.Request(proposer, write, request.To),
            Readmit readmit => ProposeReadmission(proposer, readmit.Link, time),
            // As in ZooKeeper, the configuration with which an epoch starts has that epoch's zxid 0 as its version.
            RecordEnsemble record => ProposeConfiguration(proposer, write, record.Members, Zxid.Of(term.Epoch, 0), time),
            _ => ZabError.Unimplemented,
        };
        if (error == ZabError.Ok || write.RequestId == 0)
            return;
        var refusal = new ErrorReply(error);
        if (!proposer.TryLogRefusal(write, time, refusal))
            answers.Add(proposer, write, refusal);
    }

    /// <summary>
    /// Switches to a configuration that the last commit has made active. True if there was one and the leader continues: the new
    /// quorum alone may then hold more than the joint quorum did.
    /// </summary>
    public bool ApplyCommitted()
    {
        if (ReferenceEquals(applied, membership.Active))
            return false;
        applied = membership.Active;
        Log.Info("Server {0}: configuration {1} is now active", Self, Zxid.Text(applied.Version));
        foreach (var learner in learners.All.Where(IsFormerVoter).ToArray())
            Demote(learner);
        if (!learners.RecountSupport())
        {
            term.StepDown("no quorum of the new configuration is connected");
            return false;
        }

        if (!membership.CanLead(Self))
            transfer.StartToAnyFollower();
        return true;
    }

    /// <summary>The checks are in ZooKeeper's order, because the order decides which error a client sees.</summary>
    private ZabError Validate(Proposer proposer, in OriginWrite write, Reconfigure reconfigure, long time)
    {
        if (!Context.Reconfigurable)
            return ZabError.ReconfigDisabled;
        if (proposer.Admit(write) is var refusal and not ZabError.Ok)
            return refusal;
        if (!Reconfiguration.HasAddresses(membership.Latest))
            return ZabError.Unimplemented;
        if (!membership.IsSettled)
            return ZabError.ReconfigInProgress;
        if (Reconfiguration.Plan(reconfigure, membership.Latest, out var members) is var invalid and not ZabError.Ok)
            return invalid;
        if (!EnsembleText.TryMake(members, 0, out var next) || !FitsInVote(members))
            return ZabError.BadArguments;
        if (!next.Quorum.IsReachedBy(learners.Eligible(LearnerPhase.Established)))
            return ZabError.NewConfigNoQuorum;
        if (!proposer.MayReconfigure(write))
            return ZabError.NoAuth;
        if (NewVoters.MustRun(reconfigure) && !NewVoters.Among(members, membership.Latest).All(IsRunning))
            return ZabError.NewConfigNoQuorum;
        return ProposeConfiguration(proposer, write, members, proposer.NextZxid, time);
    }

    private bool IsRunning(Member member) => member.Id == Self
        || (learners.OfServer(member.Id) is { HasVote: true, Phase: >= LearnerPhase.Established } learner
            && NewVoters.IsAt(member, learner.Peer.Path.Address) && heartbeats.WasHeardRecently(learner));

    // A vote can carry the text of the configuration and is never split, so it must fit every server's frame.
    private bool FitsInVote(IReadOnlyList<Member> members) => EnsembleText.Of(members, long.MaxValue).Length
        <= learners.All.Select(static learner => learner.Frame).Append(Context.Frame).Min() - PeerFilter.Envelope;

    private ZabError ProposeConfiguration(Proposer proposer, in OriginWrite write, IReadOnlyList<Member> members, long version, long time)
    {
        proposer.Reconfigure(write, time, Encoding.UTF8.GetBytes(EnsembleText.Of(members, version)));
        var before = membership.Latest;
        broadcast.Propose(proposer);
        Context.Directory.OnProposed(before, membership.Latest);
        Log.Info("Server {0}: proposes configuration {1}", Self, Zxid.Text(proposer.Last));
        if (!membership.Latest.Quorum.CanLead(Self))
            transfer.StartToAnyFollower();
        return ZabError.Ok;
    }

    private ZabError ProposeReadmission(Proposer proposer, long link, long time)
    {
        var learner = learners.OfLink(link);
        if (link != 0 && learner is null)
            return ZabError.Ok;
        proposer.Readmit(time, link, history.EnsembleId != 0 ? history.EnsembleId : bootstrap.ProposeEnsembleId());
        broadcast.Propose(proposer);
        if (learner is not null)
            Log.Info("Server {0}: re-admits server {1} as a voter", Self, learner.Server);
        return ZabError.Ok;
    }

    private bool IsFormerVoter(LearnerLink learner) => learner.Votes && !membership.Voters.Contains(learner.Server);

    private void Demote(LearnerLink learner)
    {
        if (learner.Phase != LearnerPhase.Serving)
        {
            learners.Drop(learner, "it is no longer a voter");
            return;
        }

        broadcast.Demote(learner);
        answers.RemoveVoter(learner.Server);
    }
}
