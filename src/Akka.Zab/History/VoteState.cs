namespace Akka.Zab.History;

/// <summary>
/// Whether a server that the configuration gives a vote may use it. A server votes by what it remembers. One that has lost
/// its history may have promised and acknowledged what it knows nothing of. So it has no vote until a leader that was elected
/// without it has brought it up to date.
/// </summary>
internal enum VoteState
{
    /// <summary>It remembers whatever it has promised and acknowledged: it has its vote.</summary>
    Held,

    /// <summary>It has no vote, and no transaction: it is new, or its data folder was emptied.</summary>
    New,

    /// <summary>
    /// It has no vote, but its ensemble has a history: it was being brought up to date, is an older copy of itself, or has
    /// moved damaged files aside.
    /// </summary>
    Lost,

    /// <summary>
    /// Somebody has decided that the ensemble goes on without what is missing: at the next election those that have no
    /// vote count, too, this server among them.
    /// </summary>
    Begins,
}

/// <summary>How the state of a vote is found, and what follows from it.</summary>
internal static class VoteStates
{
    /// <summary>
    /// What a journal says. A server that has never promised anything in it is new. A journal without a row about the vote
    /// was written when every server had its vote.
    /// </summary>
    public static VoteState Recorded(VoteChanged? row, int acceptedEpoch) =>
        row?.Vote ?? (acceptedEpoch == 0 ? VoteState.New : VoteState.Held);

    /// <summary>
    /// The state now: a new server that has received history is no longer new. A server that has lost its history never
    /// becomes new, or servers that are all damaged would bootstrap an empty ensemble.
    /// </summary>
    public static VoteState With(this VoteState recorded, long lastZxid) =>
        recorded == VoteState.New && lastZxid != 0 ? VoteState.Lost : recorded;

    /// <summary>Whether the server has its vote.</summary>
    public static bool HasVote(this VoteState state) => state == VoteState.Held;
}
