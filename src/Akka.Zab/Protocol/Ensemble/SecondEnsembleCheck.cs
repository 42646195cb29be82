using Akka.Zab.History;

namespace Akka.Zab.Protocol;

/// <summary>
/// Stops a single server that is listed in the later configuration of another ensemble: it has lost its data folder,
/// and has bootstrapped while that ensemble could not reach it. A forced recovery skips epochs, so the configuration
/// that it replaces is the earlier one, and stops nobody.
/// </summary>
internal sealed class SecondEnsembleCheck(
    PeerHost host, PeerHistory history, Membership membership) : PeerComponent(host)
{
    /// <summary>True if the notification has a configuration with this server's id and address.</summary>
    public static bool Lists(Notification notification, PeerContext context) =>
        notification.Config is { } config && EnsembleText.TryParse(config, out var ensemble)
        && context.Ensemble.Find(context.Self) is { } self && ensemble.Lists(self);

    /// <summary>True if the notification is dealt with, and the role must ignore it.</summary>
    /// <exception cref="SecondEnsembleException">This server is a member of the sender's ensemble.</exception>
    public bool Intercepts(Notification notification)
    {
        if (!Context.Reconfigurable || !membership.IsSoleVoter(Self) || !history.Vote.HasVote()
            || notification.Version <= membership.Latest.Version
            || notification.EnsembleId == 0 || notification.EnsembleId == history.EnsembleId)
        {
            return false;
        }

        if (Lists(notification, Context))
            throw new SecondEnsembleException(Self, notification.Sender);
        if (notification.Config is not null || notification.IsAnswer)
            return false;

        // Asks for the configuration as an empty server would. A leader's answer would stop the sender instead.
        Host.Filter.Tell(
            Host.From, new Notification(Self, ServerRole.Looking, 0, Vote.None) { Eligibility = VoteState.New });
        return true;
    }
}
