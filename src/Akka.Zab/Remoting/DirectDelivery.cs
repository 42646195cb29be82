using Akka.Actor;
using Akka.Remote.Transport;
using Akka.Zab.Protocol;

namespace Akka.Zab.Remoting;

/// <summary>
/// Delivers one connection's messages for this server's peer, without Akka.Remote's actors. It takes all of them,
/// whichever way they were sent, so they keep their order.
/// </summary>
/// <param name="guard">The guard of this actor system.</param>
/// <param name="reader">Akka.Remote's reader of the connection.</param>
internal sealed class DirectDelivery(PortGuard guard, IHandleEventListener reader)
{
    private readonly string _peerPath = $"{guard.Self}/system/zab/peer#";
    private volatile Route? _known;

    /// <summary>Delivers a frame that the filter has passed. False if it is not for the peer.</summary>
    public bool TryDeliver(Proto frame)
    {
        if (Envelope.Read(frame) is not { Sequence: null, Sender: { } sender, Message: var message } read
            || !read.Recipient.StartsWith(_peerPath, StringComparison.Ordinal)
            || !(message.Serializer == SerializerId.Server
                || (message.Serializer == SerializerId.Client && AllowList.NameOf(message) == "part/1")))
        {
            return false;
        }
        var (envelope, provider) = (frame[1][2], guard.Provider);
        var route = new Route(
            envelope[1].Bytes.ToArray(), envelope[4].Bytes.ToArray(),
            provider.ResolveActorRef(read.Recipient), provider.ResolveActorRef(sender));
        // The filter allows a part more senders than a server's message.
        if (message.Serializer == SerializerId.Server) _known = route;
        return TryDeliver(route, message, frame[1]);
    }

    /// <summary>
    /// Delivers a frame of a proved server without the filter, if that has passed a server's message between the same
    /// two actors. It keeps none of the frame's memory.
    /// </summary>
    public bool TryDeliverKnown(Proto frame)
    {
        if (_known is not { } route || frame.Has(2)) return false;
        var container = frame[1];
        var envelope = container[2];
        return envelope[1].Bytes.Span.SequenceEqual(route.To) && envelope[4].Bytes.Span.SequenceEqual(route.From)
            && envelope.Fixed(5) == Envelope.NoSequence
            && Payload.Read(envelope[2]) is { Serializer: SerializerId.Server } message
            && TryDeliver(route, message, container);
    }

    private bool TryDeliver(Route route, Payload payload, Proto container)
    {
        object message;
        try
        {
            message = payload.Serializer == SerializerId.Server
                ? ServerMessageRegistry.Messages.ReadBody(payload.Manifest, payload.Body.Bytes)
                : guard.ClientMessages.Read(payload.Body.Bytes);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // Akka.Remote logs the error, and keeps the connection.
            return false;
        }
        // Akka.Remote adds its acknowledgement of system messages to any frame, and quarantines a peer without one.
        if (container.Has(1))
            reader.Notify(new InboundPayload(Proto.Field(1, Proto.Field(1, container[1])).ToByteString()));
        route.Recipient.Tell(message, route.Sender);
        return true;
    }

    private sealed record Route(byte[] To, byte[] From, IActorRef Recipient, IActorRef Sender);
}
