using Akka.Actor;
using Akka.Event;

namespace Akka.Zab.Protocol;

/// <summary>
/// What happens when the leader loses its quorum. The leader counts the servers behind it. It lets go of a server whose
/// connection is gone, that looks for another leader, or from which nothing was heard for the sync limit. If the servers
/// that are left are no quorum, the leader steps down at the end of the message that told it so.
/// </summary>
/// <remarks>
/// A leader that steps down proposes and commits nothing more. It breaks the links to its learners, lets its clients go, and
/// looks for a leader like the other servers. Writes that were not committed by then stay unanswered: the next leader keeps
/// those that are in its history, and has the others cut off.
/// </remarks>
internal sealed partial class Leading
{
    // The servers behind this leader, itself among them.
    private ServerSet supporters;

    // Why the leadership ends with the message in hand; null while it goes on.
    private string? ending;

    /// <summary>Who has to be behind this leader at the moment.</summary>
    private IQuorum Needed =>
        founders is not null && !discovery.IsPromised ? founders : GoesOn ? remembering! : Quorum;

    private void OnNotification(Notification notification)
    {
        if (Peer.IsOfAnother(notification))
            return;
        var turnedAway = notification.State == ServerRole.Looking
            && (notification.Round > Peer.Election.Round || notification.Vote.Leader != Self);
        Peer.AnswerLooking(notification);
        if (!turnedAway)
            return;
        if (learners.TryGetValue(notification.Sender, out var learner))
            Drop(learner, "it is looking for a leader again");
        else
            Unsupport(notification.Sender);
    }

    private void OnUnreachable(int server)
    {
        if (learners.TryGetValue(server, out var learner))
            Drop(learner, "it cannot be reached");
        else
            Unsupport(server);
    }

    private void OnBeat()
    {
        if (!established && Peer.Now - began > Settings.Tick * Settings.InitLimit)
        {
            StepDown($"no quorum has joined within {Settings.InitLimit} ticks");
            return;
        }

        List<LearnerLink>? silent = null;
        foreach (var learner in learners.Values)
        {
            if (Peer.Now - learner.Heard > Settings.Tick * Settings.SyncLimit && learner.Phase > LearnerPhase.Informed)
                (silent ??= []).Add(learner);
        }

        foreach (var learner in silent ?? [])
            Drop(learner, $"nothing was heard from it for {Settings.SyncLimit} ticks");
        List<LearnerLink> stuck = [];
        CheckSynchronisation(stuck);
        foreach (var learner in stuck)
            Drop(learner, $"joining made no progress for {Settings.InitLimit} ticks");

        if (ending is not null)
            return;
        Ask();
        CheckHandOver();
        // A server that was away while the ensemble changed may know none of those who could tell it.
        if (GoesOn || (established && Context.Reconfigurable))
            TellAbsent(Peer.FullOpinion);
    }

    /// <summary>The leader lets go of a learner, and steps down if those that are left are no quorum.</summary>
    private void Drop(LearnerLink learner, string reason)
    {
        if (!links.ContainsKey(learner.Link))
            return;
        Log.Info("Server {0}: lets go of server {1}: {2}", Self, learner.Server, reason);
        Remove(learner);
        learner.Send(new LinkBroken(learner.Link, reason));
        Unsupport(learner.Server);
    }

    private void Remove(LearnerLink learner)
    {
        EndSnapshot(learner);
        learners.Remove(learner.Server);
        links.Remove(learner.Link);
        window.Leave(learner.Server);
        confirmation.Leave(learner.Server);
        discovery.Forget(learner.Server);
    }

    private void Unsupport(int server)
    {
        if (server == Self)
            return;
        supporters.Remove(server);
        CheckQuorum();
    }

    private void CheckQuorum()
    {
        if (!Needed.IsReachedBy(supporters))
            StepDown("no quorum is left");
        else if (!discovery.CanBePromisedBy(GoesOn ? Quorum.Voters : supporters))
            StepDown($"no quorum can promise itself to epoch {Epoch}");
    }

    /// <summary>The leader proposes nothing more, and steps down when it has dealt with this message.</summary>
    private void StepDown(string reason) => ending ??= reason;

    /// <summary>The message is dealt with. A leadership ends here and nowhere else.</summary>
    public override void AfterMessage()
    {
        if (ending is not null)
            Peer.Look($"leads no longer: {ending}");
        else if (handOver is not null)
            TryHandOver();
    }

    /// <summary>The leader tells its learners that it leads no longer, and whom it has handed over to.</summary>
    public override void Leave()
    {
        foreach (var learner in learners.Values)
        {
            EndSnapshot(learner);
            learner.Send(new LinkBroken(learner.Link, Farewell, successor));
        }

        leaver?.Tell(new LeadIsLeft(successor), Peer.Me);
    }
}
