using Akka.Actor;

namespace Akka.Zab.Client.Codecs;

/// <summary>
/// Sends the messages of one conversation to an actor in another process, and cuts those that are larger than a frame.
/// They arrive in order, as with <c>Tell</c>, or not at all: <see cref="PartAssembler"/> puts the parts together.
/// </summary>
/// <remarks>
/// Akka.Delivery's chunks are not used: its controllers are two more actors on the way of every message, and send again
/// what was lost, where a conversation between servers has to end.
/// </remarks>
/// <param name="registry">What the receiver understands.</param>
/// <param name="stream">What both sides know the conversation by.</param>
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
