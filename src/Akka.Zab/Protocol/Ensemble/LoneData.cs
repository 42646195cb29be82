using Akka.Zab.History;

namespace Akka.Zab.Protocol;

/// <summary>
/// Keeps the data of a server that runs alone apart from an ensemble's. Alone, a member would grant the same locks as
/// the others. Among them, a lone epoch would win the election without their writes.
/// </summary>
internal static class LoneData
{
    /// <summary>Why a server must not start with this data and these settings; null if it may.</summary>
    /// <param name="self">The server's id.</param>
    /// <param name="configured">The members in its settings.</param>
    /// <param name="reconfigurable">True if the members in the data replace those.</param>
    /// <param name="stored">Its data.</param>
    public static HistoryConflictException? FindRefusal(
        int self, Ensemble configured, bool reconfigurable, Recovered stored)
    {
        var isConfiguredAlone = configured.Quorum.IsSoleVoter(self);
        if (stored is { Vote: VoteState.Begins, EnsembleId: 0 })
        {
            return isConfiguredAlone && stored.PendingCommand is { IsAlone: false }
                ? MemberAloneException.AwaitsRecovery(self) : null;
        }

        var latest = Membership.Recorded(stored.Tree, stored.Batches);
        // The others can still discard a reconfiguration that is not known to be committed.
        var committed = Membership.Recorded(
            stored.Tree, Array.FindAll(stored.Batches, batch => batch.LastZxid <= stored.Committed));
        int[] others =
        [
            .. (latest?.Members ?? []).Concat(committed?.Members ?? [])
                .Where(member => member.Role == MemberRole.Participant && member.Id != self)
                .Select(static member => member.Id).Distinct().Order(),
        ];
        if (reconfigurable && latest is not null)
            return stored.RanAlone && others.Length > 0 ? RanAloneException.Returns(self, others) : null;
        if (stored.RanAlone)
            return !isConfiguredAlone && others.Length > 0 ? RanAloneException.Returns(self, others) : null;

        // Members get the id before their first transaction names them. So does a single server that has an address,
        // but without reconfiguration that one has the mark.
        var hasOnlyId = latest is null && stored.EnsembleId != 0
            && !(reconfigurable && Reconfiguration.HasAddresses(configured));
        return isConfiguredAlone && (others.Length > 0 || hasOnlyId) ? MemberAloneException.Of(self, others) : null;
    }

    /// <summary>True if a server whose current epoch began alone must stop, because of another server's vote.</summary>
    /// <param name="self">The server's id.</param>
    /// <param name="isSurvivor">True if <c>zab begin</c> has confirmed its data, which may then replace theirs.</param>
    /// <param name="heard">The vote.</param>
    public static bool MustYield(int self, bool isSurvivor, Notification heard) => isSurvivor
        ? heard is { State: ServerRole.Leading, Eligibility: VoteState.Held }
        // A single server grows only with empty ones, and those pass on the votes that they hear.
        : heard.Eligibility != VoteState.New || (heard.Vote.Leader != self && heard.Vote.Zxid != 0);
}
