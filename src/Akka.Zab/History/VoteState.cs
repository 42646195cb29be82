namespace Akka.Zab.History;

/// <summary>
/// Whether a voting member is eligible to vote. A server that has lost its history may have forgotten promises and
/// acknowledgements, so it has no vote until a leader that was elected without it has brought it up to date.
/// </summary>
internal enum VoteState
{
    /// <summary>The server remembers all its promises and acknowledgements, and may vote.</summary>
    Held,

    /// <summary>The server has no vote and no transactions: it is new, or its data folder was emptied.</summary>
    New,

    /// <summary>
    /// The server has no vote, and its ensemble has a history: it was catching up, was restored from an older copy, or has moved
    /// damaged files aside.
    /// </summary>
    Lost,

    /// <summary>
    /// An operator has forced a recovery: in the next election, servers without a vote count too, including this one.
    /// </summary>
    Begins,
}

/// <summary>Derives the <see cref="VoteState"/> from the journal.</summary>
internal static class VoteStates
{
    /// <summary>
    /// The state that a journal records. Without a vote row, a server that never accepted an epoch is new; otherwise the journal
    /// comes from the first release, in which every server could vote.
    /// </summary>
    public static VoteState Recorded(VoteChanged? row, int acceptedEpoch) =>
        row?.Vote ?? (acceptedEpoch == 0 ? VoteState.New : VoteState.Held);

    /// <summary>
    /// The state now: a new server that has received history is no longer new. A server that has lost its history never
    /// becomes new, or servers that are all damaged would bootstrap an empty ensemble.
    /// </summary>
    public static VoteState With(this VoteState recorded, long lastZxid) =>
        recorded == VoteState.New && lastZxid != 0 ? VoteState.Lost : recorded;

    /// <summary>True if the server may vote.</summary>
    public static bool HasVote(this VoteState state) => state == VoteState.Held;
}
