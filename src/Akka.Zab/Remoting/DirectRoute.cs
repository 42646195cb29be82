using System.Text;
using Akka.Actor;
using Akka.Zab.Client.Codecs;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Protocol;

namespace Akka.Zab.Remoting;

/// <summary>
/// The remote end of one link. It writes Akka.Remote's frames to one of Akka.Remote's connections, without the actors
/// that would relay and copy each message. Thread-safe.
/// </summary>
internal sealed class DirectRoute : MinimalActorRef
{
    // The tags and lengths of a frame's six fields, and the serializer's id.
    private const int MostTagBytes = 40;

    private readonly PortGuard _guard;
    private readonly GuardedConnection _connection;
    private readonly IActorRef _target;
    private readonly byte[] _ends;
    private IActorRef? _notifyAtEnd;

    private DirectRoute(PortGuard guard, GuardedConnection connection, IActorRef target, IActorRef self)
    {
        (_guard, _connection, _target, _notifyAtEnd) = (guard, connection, target, self);
        var from = self.Path.ToSerializationFormatWithAddress(guard.Self);
        _ends = Envelope.WriteEnds(target.Path.ToSerializationFormat(), from, sequence: null).Bytes.ToArray();
    }

    public override ActorPath Path => _target.Path;

    public override IActorRefProvider Provider => _guard.Provider;

    public override bool IsLocal => false;

    /// <summary>
    /// Returns a route on the connection to which Akka.Remote writes. Without one, it returns the target:
    /// a link cannot change its path later, because its messages would overtake each other.
    /// </summary>
    /// <param name="guard">The guard of this actor system.</param>
    /// <param name="target">The other server's peer.</param>
    /// <param name="self">The sender of all messages. It is told once if one finds the connection closed.</param>
    public static IActorRef Open(PortGuard guard, IActorRef target, IActorRef self)
    {
        lock (guard.Lock)
        {
            var address = target.Path.Address;
            return Array.FindLast(guard.With(address), open => open.CarriesLinksTo(address)) is { } connection
                ? new DirectRoute(guard, connection, target, self)
                : target;
        }
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is IServerMessage ? TryWrite(message) : TryWritePart((MessagePart)message)) return;
        Interlocked.Exchange(ref _notifyAtEnd, null)?.Tell(new RouteEnded(this), ActorRefs.NoSender);
        // Akka.Remote reconnects, and so tells a server that has not noticed the end.
        _target.Tell(message, sender);
    }

    private bool TryWrite(object message)
    {
        var registry = ServerMessageRegistry.Messages;
        return TryWrite(SerializerId.Server, registry.Of(message).Name, registry.WriteSplitBody(message));
    }

    private bool TryWritePart(MessagePart part) =>
        TryWrite(SerializerId.Client, "", new SplitBody(_guard.ClientMessages.Write(part)));

    // The body is the last field at every level, so that the frame is one head followed by the body.
    private bool TryWrite(int serializer, string manifest, SplitBody body)
    {
        var payload = Proto.Int32Size(serializer) + Proto.FieldSize(manifest.Length) + Proto.FieldSize(body.Length);
        var envelope = _ends.Length + Proto.FieldSize(payload);
        Span<byte> head = stackalloc byte[MostTagBytes + _ends.Length + manifest.Length];
        var at = Proto.WriteHead(head, 1, Proto.FieldSize(envelope));
        at += Proto.WriteHead(head[at..], 2, envelope);
        _ends.CopyTo(head[at..]);
        at += _ends.Length;
        at += Proto.WriteHead(head[at..], 2, payload);
        at += Proto.WriteInt32(head[at..], 2, serializer);
        at += Proto.WriteHead(head[at..], 3, manifest.Length);
        at += Encoding.ASCII.GetBytes(manifest, head[at..]);
        at += Proto.WriteHead(head[at..], 1, body.Length);
        return _connection.WriteLinkFrame(head[..at], body);
    }
}
