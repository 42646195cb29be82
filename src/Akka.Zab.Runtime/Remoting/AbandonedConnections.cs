using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Ends connections that Akka.Remote has asked for and then forgotten, together with the others of the same two actor systems.
/// </summary>
/// <remarks>
/// Two actor systems may connect to each other at the same moment. If one of them has just been started again, and is there
/// first, the other gives up its own attempt; but that connection may come about all the same, and stays open. The one that was
/// started reads from it, and from nothing else, while everything is written to the other connection. If the connection
/// has come about before the attempt is given up, Akka.Remote closes it; <see cref="SocketTransport"/> sees that by itself.
/// </remarks>
internal sealed class AbandonedConnections : UntypedActor
{
    /// <summary>What brings a new connection to the actor that has asked for it. Akka.Remote keeps the type to itself.</summary>
    private const string Delivery = "Akka.Remote.EndpointWriter+Handle", Delivered = "ProtocolHandle";

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Action<Address> _connectAnew;

    /// <param name="connectAnew">Ends the connections with this address, so that new ones are made.</param>
    public AbandonedConnections(Action<Address> connectAnew) => _connectAnew = connectAnew;

    /// <inheritdoc cref="AbandonedConnections(Action{Address})"/>
    public static Props Props(Action<Address> connectAnew) =>
        Actor.Props.Create(() => new AbandonedConnections(connectAnew));

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        // The actor has stopped meanwhile.
        if (message is DeadLetter { Message: { } letter } && letter.GetType() is { FullName: Delivery } type
            && type.GetProperty(Delivered)?.GetValue(letter) is AssociationHandle connection)
        {
            _log.Info(
                "Connects anew with {0}:{1}: both have connected at the same moment, and it would not hear this one.",
                connection.RemoteAddress.Host, connection.RemoteAddress.Port);
            _connectAnew(connection.RemoteAddress);
        }
    }
}
