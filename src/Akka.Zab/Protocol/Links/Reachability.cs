using Akka.Actor;
using Akka.Remote;

namespace Akka.Zab.Protocol;

/// <summary>
/// Tells the peer at once of servers whose connection is gone. A server that is only silent is the business of the
/// ensemble's own pings: what the failure detector of a cluster makes of it counts for nothing here.
/// </summary>
internal sealed class Reachability : UntypedActor
{
    private readonly IActorRef peer;
    private readonly Func<Address, int?> serverAt;

    public Reachability(IActorRef peer, Func<Address, int?> serverAt)
    {
        this.peer = peer;
        this.serverAt = serverAt;
    }

    /// <param name="peer">The own server's peer.</param>
    /// <param name="serverAt">Which server's actor system has an address; null for one that is none.</param>
    public static Props Props(IActorRef peer, Func<Address, int?> serverAt) =>
        Actor.Props.Create(() => new Reachability(peer, serverAt));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(AssociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationErrorEvent));
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AssociatedEvent opened when serverAt(opened.RemoteAddress) is not null:
                peer.Tell(new ServerConnected(), Self);
                break;
            case DisassociatedEvent gone:
                Tell(gone.RemoteAddress);
                break;
            case AssociationErrorEvent failed:
                Tell(failed.RemoteAddress);
                break;
        }
    }

    private void Tell(Address address)
    {
        if (serverAt(address) is { } server)
            peer.Tell(new ServerUnreachable(server), Self);
    }
}
