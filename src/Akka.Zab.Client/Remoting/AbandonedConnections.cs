using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using static Akka.Zab.Client.AkkaLookups.Remote;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Detects a connection that Akka.Remote requested and then abandoned, and resets all connections with that peer.
/// </summary>
/// <remarks>
/// Two actor systems can connect to each other at the same time. If one has just restarted and its connection arrives first, the
/// other abandons its own attempt, but that connection may still be established and stay open. The restarted system then reads
/// only from it, while its peer writes only to the other connection. If the connection is established before the attempt is
/// abandoned, Akka.Remote closes it, which <see cref="SocketTransport"/> detects itself.
/// </remarks>
/// <param name="reset">Closes the connections with an address, so that Akka.Remote opens new ones.</param>
internal sealed class AbandonedConnections(Action<Address> reset) : UntypedActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();

    /// <summary>The internal message by which an abandoned connection is recognized.</summary>
    public static AkkaInternal Requirement { get; } = new(
        "EndpointWriter.Handle.ProtocolHandle",
        "If two servers connect to each other at the same time, they may take a few seconds longer to reconnect.",
        static () => typeof(AssociationHandle).IsAssignableFrom(DeliveredHandle?.PropertyType));

    /// <summary>Starts the actor, unless this version of Akka.NET lacks its <see cref="Requirement"/>.</summary>
    public static void Start(ExtendedActorSystem system, ILoggingAdapter log, Action<Address> reset)
    {
        if (Requirement.Check(log)) system.SystemActorOf(Props.Create(() => new AbandonedConnections(reset)));
    }

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        // The delivery becomes a dead letter when the actor that requested the connection has stopped.
        if (message is DeadLetter { Message: { } letter } && letter.GetType() == DeliveredHandle!.DeclaringType
            && DeliveredHandle.GetValue(letter) is AssociationHandle connection)
        {
            _log.Info(
                "Reconnecting to {0}:{1}: both sides connected at the same time, so it would not receive this process's messages.",
                connection.RemoteAddress.Host, connection.RemoteAddress.Port);
            reset(connection.RemoteAddress);
        }
    }
}
