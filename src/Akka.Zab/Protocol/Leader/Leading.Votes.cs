using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.History;

namespace Akka.Zab.Protocol;

/// <summary>
/// Servers without their vote, because their history is gone or never was. The leader treats them like observers. When such
/// a server is up to date, the leader vouches for it: with a transaction that is proposed after the server has joined, and
/// that a quorum commits without it. Only a leader with whom an ensemble begins counts these servers, and gives them their
/// vote with the epoch.
/// </summary>
internal sealed partial class Leading
{
    private readonly Unanimity? founders;

    // Those that have their vote, where they are no quorum.
    private readonly Unanimity? remembering;
    private ServerSet held;

    // Learners on which zab restore or zab begin was run.
    private ServerSet restored;

    // Founders that cannot be elected, because they have no vote.
    private ServerSet ineligible;
    private bool isDecided;
    private bool someHaveHistory;
    private long ensembleId;
    private long begunId;

    /// <summary>Whether those that have their vote were no quorum: see <see cref="GoingOn"/>.</summary>
    public bool NeedsEveryone => remembering is not null;

    /// <summary>Whether the leader still waits for every server to hold the epoch.</summary>
    private bool GoesOn => NeedsEveryone && !established;

    /// <summary>Whether an operator has forced this epoch, on this server or on another founder.</summary>
    private bool IsForced => founders is not null && (History.AwaitsRecovery || restored.And(founders.Voters).Count > 0);

    private bool IsFounder(int server) =>
        founders is not null && !discovery.IsPromised && founders.Voters.Contains(server);

    /// <summary>A server with whom an ensemble may begin says whether it has its vote, and of which ensemble it is.</summary>
    private void Know(int server, VoteState vote, long id)
    {
        if (vote == VoteState.Begins)
        {
            isDecided = true;
            begunId = begunId == 0 ? id : begunId;
            return;
        }

        if (vote.HasVote())
            held.Add(server);
        else
            ineligible.Add(server);
        ensembleId = ensembleId == 0 ? id : ensembleId;
    }

    /// <summary>
    /// The id of the ensemble that begins. An ensemble that goes on without too many of its servers gets a new id: those
    /// servers may hold what it has never heard of. A server by itself, which no other could find, has no ensemble.
    /// </summary>
    private long IdToFound()
    {
        if (Quorum.Voters.Count == 1 && !Reconfiguration.HasAddresses(Membership.Latest))
            return 0;
        var id = isDecided && (ensembleId == 0 || !Quorum.IsReachedBy(held)) ? begunId : ensembleId;
        return id != 0 ? id : Context.Random.NextInt64(1, long.MaxValue);
    }

    /// <summary>
    /// Every founder has promised itself to the epoch. What it was that let them begin must hold still: they may have
    /// other histories than when they were elected.
    /// </summary>
    private bool MayFound() =>
        isDecided || (!someHaveHistory && founders!.IsReachedBy(Quorum.Voters) && Quorum.Voters.Equals(founders.Voters));

    /// <summary>
    /// Whether these servers suffice to go on, as they are now: some may have lost their vote since the election.
    /// </summary>
    private bool MayGoOn(in ServerSet servers)
    {
        var withVote = new ServerSet(Self);
        foreach (var learner in learners.Values)
        {
            if (learner.HasVote)
                withVote.Add(learner.Server);
        }

        return GoingOn.IsSafe(Quorum, servers, withVote.And(servers));
    }

    private void VouchFor(LearnerLink learner)
    {
        if (learner.HasVote && (learner.KnowsEnsemble || History.EnsembleId == 0))
            return;
        gathered.Add(new OriginWrite(Self, 0, 0, new Vouch(learner.Link)));
        FlushSoon();
    }

    private ZabError JudgeVouch(Proposer proposer, Vouch vouch, long time)
    {
        if (vouch.Link != 0 && !links.ContainsKey(vouch.Link))
            return ZabError.Ok;
        var id = History.EnsembleId != 0 ? History.EnsembleId : IdToFound();
        proposer.Vouch(time, vouch.Link, id);
        Propose(proposer.TakeBatch(out var txns), txns);
        if (vouch.Link != 0)
            Log.Info("Server {0}: vouches for server {1}", Self, links[vouch.Link].Server);
        return ZabError.Ok;
    }
}
