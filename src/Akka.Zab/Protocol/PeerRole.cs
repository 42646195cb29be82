namespace Akka.Zab.Protocol;

/// <summary>
/// A behaviour of the peer: <see cref="Looking"/>, <see cref="Following"/> or <see cref="Leading"/>. Each starts with no state
/// from the one before it, except what the peer holds: the history, the election round, and the unreachable servers.
/// </summary>
internal abstract class PeerRole(Peer peer) : PeerComponent(peer.Host)
{
    public abstract ServerRole Name { get; }

    /// <summary>The leader's id, or 0.</summary>
    public virtual int Leader => 0;

    /// <summary>The epoch that is or will be served; 0 if not known.</summary>
    public virtual int Epoch => 0;

    /// <summary>True while this server follows a leader that it does not hear.</summary>
    public virtual bool Suspects => false;

    protected Peer Peer => peer;

    protected PeerHistory History => peer.History;

    protected Membership Membership => peer.Membership;

    protected VoteExchange Votes => peer.Votes;

    protected ServingState Serving => peer.Serving;

    public abstract void Enter();

    /// <summary>The behaviour that the peer becomes in this role.</summary>
    public abstract void Receive(object message);

    /// <summary>
    /// Runs after each message. A role that finds a reason to end while it handles one ends here, so that no other code has to
    /// check whether it is still the current role.
    /// </summary>
    public virtual void AfterMessage()
    {
    }

    public virtual void Leave()
    {
    }

    /// <summary>Adds what only this role knows to the peer's status.</summary>
    public virtual PeerStatus Describe(PeerStatus status) => status;
}
