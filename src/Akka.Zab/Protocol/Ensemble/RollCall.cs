namespace Akka.Zab.Protocol;

/// <summary>
/// Sends the leader's configuration to the members that are not connected. A member that has lost its data folder may
/// have settings that name no other server, so it cannot find the ensemble itself: see <see cref="SingleServerWait"/>.
/// The message is an ordinary vote, which every release understands.
/// </summary>
internal sealed class RollCall(Peer peer) : PeerComponent(peer)
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Starts the calls if this server leads. They end with its role.</summary>
    public void Start()
    {
        if (Settings.CallsAbsentMembers && Context.Reconfigurable && Peer.Role is Leading)
            Peer.Timers.StartPeriodicTimer(PeerTimer.RollCall, PeerTimer.RollCall, Interval);
    }

    /// <summary>Calls each member that has no link to this leader.</summary>
    public void Call(IReadOnlyList<LearnerLag> connected)
    {
        foreach (var member in Membership.Active.Members)
        {
            if (member.Id != Self && !connected.Any(learner => learner.Server == member.Id))
                Peer.Tell(member.Id, Peer.FullOpinion);
        }
    }
}
