namespace Akka.Zab.Protocol;

/// <summary>
/// Discovery as the leader sees it: the epochs that servers have accepted, the new one that follows from a quorum of
/// them, and the promises to it.
/// </summary>
internal sealed class Discovery(IQuorum quorum)
{
    private readonly QuorumCount informed = new(quorum);
    private readonly QuorumCount promised = new(quorum);
    private ServerSet declined;
    private int highest;

    /// <summary>The new epoch, or 0 while no quorum has said what it has accepted. Never changes again.</summary>
    public int NewEpoch { get; private set; }

    /// <summary>Whether a quorum has promised itself to the new epoch. Once it has, it has.</summary>
    public bool IsPromised { get; private set; }

    /// <summary>A server has told which epoch it accepted last. True if the new epoch is known by that.</summary>
    public bool CountEpoch(int server, int acceptedEpoch)
    {
        informed.Reach(server, acceptedEpoch);
        highest = Math.Max(highest, acceptedEpoch);
        if (NewEpoch != 0 || !informed.HasQuorum)
            return false;
        NewEpoch = checked(highest + 1);
        return true;
    }

    /// <summary>A server's journal holds its promise. True if the quorum is complete by that.</summary>
    public bool Promise(int server)
    {
        promised.Reach(server, NewEpoch);
        if (IsPromised || !promised.HasQuorum)
            return false;
        IsPromised = true;
        return true;
    }

    /// <summary>A server had accepted the new epoch before, perhaps from another leader. It never promises itself to this one.</summary>
    public void Decline(int server) => declined.Add(server);

    /// <summary>Whether a quorum has promised itself to the new epoch, or these servers still can.</summary>
    public bool CanBePromisedBy(in ServerSet servers) => IsPromised || quorum.IsReachedBy(servers.Except(declined));

    /// <summary>A server is gone: until there is a quorum it does not count towards it.</summary>
    public void Forget(int server)
    {
        if (NewEpoch == 0)
            informed.Forget(server);
        if (!IsPromised)
            promised.Forget(server);
    }
}
