namespace Akka.Zab.Protocol;

/// <summary>
/// Decides whether an ensemble can recover without an operator although its eligible voters are no quorum: some servers have
/// lost their history, but the others together still hold every committed write.
/// </summary>
/// <remarks>
/// <para>
/// Every committed write is on a quorum of the configuration in which it was committed. If every quorum includes an eligible
/// voter, one of them holds the write, and the best of their histories is complete. While a reconfiguration is not known to be
/// committed, this must be true of both configurations.
/// </para>
/// <para>
/// An earlier leader, or one that is about to lead, may still count a promise or acknowledgement that a server has lost. It also
/// needs an eligible voter. So the new epoch commits nothing until every voter holds it: from then on, that voter refuses the
/// earlier leader and shows the other one a better history. After that, any quorum decides as usual.
/// </para>
/// <para>
/// If a quorum exists without any eligible voter, it may have committed writes that no server holds now. Only an operator can
/// accept that loss, with a forced recovery.
/// </para>
/// </remarks>
internal static class UnanimousRecovery
{
    /// <summary>True if all of these servers together may start an epoch.</summary>
    /// <param name="quorum">The current quorum, which is a joint one during a reconfiguration.</param>
    /// <param name="present">The servers that are up.</param>
    /// <param name="withVote">Those of them that are eligible to vote.</param>
    public static bool IsSafe(IQuorum quorum, in ServerSet present, in ServerSet withVote) =>
        quorum.Voters.Except(present).Count == 0 && quorum.IsBlockedBy(withVote);
}
