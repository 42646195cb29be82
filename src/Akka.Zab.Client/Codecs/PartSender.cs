using Akka.Actor;

namespace Akka.Zab.Client.Codecs;

/// <summary>
/// Sends messages to a remote actor, and splits those larger than a frame for <see cref="PartAssembler"/> to
/// reassemble. As with <c>Tell</c>, they arrive in order or not at all.
/// </summary>
/// <remarks>
/// Akka.Delivery's chunking is not used: its controllers add two actor hops to every message, and they resend lost
/// messages, whereas a link between servers must end on a loss.
/// </remarks>
/// <param name="registry">The messages that the receiver supports.</param>
/// <param name="stream">The id of the link.</param>
internal sealed class PartSender(MessageRegistry registry, long stream)
{
    private int _number;

    /// <summary>The smaller of both sides' <c>maximum-frame-size</c>, in bytes.</summary>
    public int Frame { get; set => field = Math.Max(value, FrameSize.Least); } = FrameSize.Least;

    public void Send(ICanTell to, object message, IActorRef from)
    {
        var room = Frame - FrameSize.Envelope;
        if (to is IActorRefScope { IsLocal: true } || registry.Measure(message) <= room)
        {
            to.Tell(message, from);
            return;
        }
        var bytes = registry.Write(message);
        _number++;
        for (var at = 0; at < bytes.Length; at += room)
        {
            var part = bytes.AsSpan(at, Math.Min(room, bytes.Length - at)).ToArray();
            to.Tell(new MessagePart(stream, _number, at, bytes.Length, part), from);
        }
    }
}
