using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Codecs;
using Akka.Zab.History;
using Akka.Zab.Tree;

namespace Akka.Zab.Protocol;

/// <summary>Discovery: who joins, which epoch is to begin, and who has promised itself to it.</summary>
internal sealed partial class Leading
{
    /// <summary>FOLLOWERINFO. A server that joins anew has given up its earlier link.</summary>
    public void Join(FollowerInfo info, IActorRef sender)
    {
        if (WhyNot(info) is { } reason)
        {
            Log.Warning("Server {0}: refuses server {1}: {2}", Self, info.Server, reason);
            sender.Tell(new LinkBroken(info.Link, reason), Peer.Me);
            return;
        }

        Peer.Reached(info.Server);
        Peer.SawEpoch(info.AcceptedEpoch);
        if (Epoch != 0 && info.AcceptedEpoch > Epoch)
        {
            // It can never join this epoch, and where there is one such server there may be a quorum of them.
            StepDown($"server {info.Server} has accepted epoch {info.AcceptedEpoch} already");
            return;
        }

        if (learners.TryGetValue(info.Server, out var earlier))
            Remove(earlier);
        // One that is no member yet has to hold the history before it can become one; one that has lost it, too.
        var founder = IsFounder(info.Server);
        if (founder)
            Know(info.Server, info.Vote, info.EnsembleId);
        if (info is { Vote: VoteState.Begins, EnsembleId: 0 })
            restored.Add(info.Server);
        else
            restored.Remove(info.Server);
        var hasVote = info.Vote.HasVote() || founder;
        var role = (hasVote || GoesOn) && Quorum.Voters.Contains(info.Server)
            ? MemberRole.Participant : MemberRole.Observer;
        var learner = new LearnerLink(info.Server, role, info.Link, sender, Peer.Me, Peer.Now)
        {
            Version = ProtocolVersion.InCommon(info.OldestVersion, info.Version),
            Frame = Math.Min(Context.Frame, info.Frame),
            HasVote = hasVote,
            KnowsEnsemble = info.EnsembleId != 0 || founder,
            Show = Log.IsDebugEnabled ? Peer.Show : null,
        };
        if (!learner.Accepts(info))
            return;
        learners.Add(info.Server, learner);
        links.Add(info.Link, learner);
        if (learner.Votes)
            supporters.Add(info.Server);
        else if (supporters.Contains(info.Server))
            Unsupport(info.Server); // It has lost its history since it voted for this leader.
        if (accepted)
            Invite(learner);
        else if (learner.Votes)
            CountEpoch(info.Server, info.AcceptedEpoch);
    }

    /// <summary>Why a server may not join; null if it may.</summary>
    private string? WhyNot(FollowerInfo info)
    {
        if (ProtocolVersion.InCommon(info.OldestVersion, info.Version) == 0)
            return ProtocolVersion.Difference(info.Server, info.OldestVersion, info.Version);
        if (Peer.IsOfAnother(info.EnsembleId))
            return $"the data of server {info.Server} belongs to another ensemble";
        var isMember = Membership.Active.Has(info.Server) || Membership.Latest.Has(info.Server);
        return isMember || Context.Reconfigurable ? null : $"server {info.Server} is not a member of the ensemble";
    }

    private void CountEpoch(int server, int acceptedEpoch)
    {
        if (!discovery.CountEpoch(server, acceptedEpoch))
            return;
        if (founders is not null || ensembleId == 0)
            ensembleId = IdToFound();
        Peer.PromisedTo = Self;
        afterDurable.Say(History.Accept(Epoch), PromiseOwn);
    }

    private void PromiseOwn()
    {
        accepted = true;
        foreach (var learner in learners.Values)
            Invite(learner);
        Promise(Self);
    }

    /// <summary>
    /// LEADERINFO: only when the leader's own promise is durable, so that no later leader takes the same epoch.
    /// </summary>
    private void Invite(LearnerLink learner)
    {
        learner.Phase = LearnerPhase.Invited;
        var invitation = new LeaderInfo(learner.Link, learner.Next(), ProtocolVersion.Current, Epoch)
        {
            Frame = Context.Frame,
            Founds = IsFounder(learner.Server) ? ensembleId : 0,
        };
        Peer.Show(learner.Server, invitation);
        Peer.Gate.Tell(learner.Peer, invitation);
    }

    private void OnAckEpoch(LearnerLink learner, AckEpoch ack)
    {
        Claim.Holds(
            ack.CurrentEpoch <= Epoch, "a learner has promised itself to no later epoch", ack.CurrentEpoch, Epoch);
        Claim.Holds(
            Zxid.Epoch(ack.LastZxid) <= ack.CurrentEpoch, "history is not ahead of its epoch", ack.LastZxid, ack.CurrentEpoch);
        learner.LastZxid = ack.LastZxid;
        learner.Checksums = ack.Checksums;
        learner.SnapshotHeld = ack.SnapshotHeld;
        learner.ChunksHeld = ack.ChunksHeld;
        learner.Phase = LearnerPhase.Promised;
        someHaveHistory |= ack.LastZxid != 0;
        // A founder that has lost its vote is never elected, so stepping down for it would repeat forever.
        if (learner.Votes && !discovery.IsPromised
            && (founders is null ? learner.HasVote : ack.LastZxid != 0 && !ineligible.Contains(learner.Server)))
        {
            var theirs = new Vote(0, ack.LastZxid, ack.CurrentEpoch);
            if (theirs.IsBetterThan(new Vote(0, History.LastZxid, History.CurrentEpoch)))
            {
                StepDown($"server {learner.Server} has the better history");
                return;
            }
        }

        if (learner.Votes && ack.Counts)
        {
            Promise(learner.Server);
            return;
        }

        if (!ack.Counts)
        {
            discovery.Decline(learner.Server);
            CheckQuorum();
        }

        Synchronise(learner);
    }

    /// <summary>
    /// When a quorum has promised itself, the leader's history is the one with which the epoch begins.
    /// </summary>
    private void Promise(int server)
    {
        if (discovery.Promise(server))
        {
            if (founders is not null && !MayFound())
            {
                StepDown("a new ensemble cannot begin: some of its servers have a history");
                return;
            }

            if (GoesOn && !MayGoOn(Quorum.Voters))
            {
                StepDown("the ensemble cannot go on: a server has lost its history");
                return;
            }

            if (IsForced)
            {
                Peer.AskTree(Recover);
                return;
            }

            if (founders is not null || Quorum.Voters.Count == 1)
                History.Found(ensembleId);
            initialLast = History.LastZxid;
            hasInitialHistory = true;
            afterDurable.Say(History.Establish(Epoch), AcknowledgeOwnHistory);
        }

        SynchroniseAll();
    }

    /// <summary>
    /// A forced epoch begins with a new snapshot, so every server that holds the epoch also holds the end of the old sessions.
    /// Learners wait until it is durable: before that the journal would offer them the history that it replaces.
    /// </summary>
    private void Recover(ZnodeTree committed)
    {
        var latest = ForcedRecovery.Replay(committed, History.Log.Between(committed.LastZxid, History.LastZxid));
        var configured = History.AwaitsRecovery && Context.Ensemble != Ensemble.Unknown ? Context.Ensemble : null;
        var tree = ForcedRecovery.Restart(latest, Epoch, Peer.WallClock, configured, Context.Reconfigurable);
        Log.Info(
            "Server {0}: forced recovery from {1}: ends {2} sessions and continues at {3}", Self, Zxid.Text(latest.LastZxid),
            latest.SessionCount, Zxid.Text(tree.LastZxid));
        if (!History.AwaitsRecovery)
        {
            Log.Warning(
                "Server {0}: the recovery uses this server's history, because the server on which 'zab begin' or 'zab restore' "
                + "was run has no later one", Self);
        }

        History.Found(ensembleId);
        initialLast = tree.LastZxid;
        afterDurable.Say(History.Establish(Epoch, tree), () =>
        {
            hasInitialHistory = true;
            AcknowledgeOwnHistory();
            SynchroniseAll();
        });
    }

    private void SynchroniseAll()
    {
        foreach (var learner in learners.Values)
            Synchronise(learner);
    }
}
