namespace Akka.Zab.Protocol;

/// <summary>
/// The leader's side of comparing trees. Links deliver in order, so a learner that receives <see cref="CheckDigest"/> has
/// committed exactly what the leader had when it sent it. No transaction is needed, and an idle ensemble is checked too.
/// </summary>
/// <param name="peer">The leader's peer.</param>
/// <param name="learners">The learners that are connected, at any time.</param>
internal sealed class LeaderDigests(Peer peer, IEnumerable<LearnerLink> learners)
{
    private readonly DigestSchedule schedule = new(peer.World.Settings.DigestInterval);

    private IEnumerable<LearnerLink> Comparable =>
        learners.Where(static learner => learner is { Phase: LearnerPhase.Serving, Version: >= ProtocolVersion.WithDigests });

    /// <inheritdoc cref="DigestSchedule.Joined"/>
    public void Joined() => schedule.Joined();

    /// <summary>Starts a comparison if one is due. Every learner that serves must have been sent the last commit.</summary>
    public void BeginIfDue()
    {
        if (!Comparable.Any() || !schedule.TryBegin(peer.Now))
            return;
        foreach (var learner in Comparable)
            learner.Send(new CheckDigest(learner.Link, learner.Next(), peer.History.Committed));
        peer.Digests.Begin();
    }

    /// <summary>Sends the leader's digest to the learners, so that both sides report a mismatch.</summary>
    public void OnComputed(DigestComputed computed)
    {
        if (!peer.Digests.TakeOwn(computed))
            return;
        schedule.End(peer.Now);
        foreach (var learner in Comparable)
            learner.Send(new TreeDigest(learner.Link, learner.Next(), computed.Zxid, computed.Digest));
    }
}
