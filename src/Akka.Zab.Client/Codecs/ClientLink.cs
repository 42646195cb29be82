using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Zab.Client.Codecs;

/// <summary>
/// One end of the connection between an Akka client and its session in another process. Akka.Remote can lose messages
/// silently, and drops those larger than a frame. The link therefore numbers its messages, treats a gap as the end of
/// the connection, and splits large messages into parts.
/// </summary>
/// <param name="id">
/// The link id. The server chooses it at random, so that third parties cannot send on this connection.
/// </param>
/// <param name="registry">The messages that both ends support.</param>
/// <param name="frame">The smaller of both sides' <c>maximum-frame-size</c>, in bytes.</param>
/// <param name="longest">The maximum size of a received message, in bytes.</param>
internal sealed class ClientLink(long id, MessageRegistry registry, int frame, int longest)
{
    /// <summary>The approximate size of one batch, in bytes.</summary>
    public const int Batch = 1 << 20;

    /// <summary>
    /// The maximum bytes in flight in one direction, so that a slow network or receiver cannot exhaust memory. A single
    /// message may exceed it.
    /// </summary>
    public const int Window = 8 << 20;

    /// <summary>The maximum size of a reply, in bytes.</summary>
    public const int LongestReply = 512 << 20;

    private readonly PartSender _sender = new(registry, id) { Frame = frame };
    private readonly PartAssembler _parts = new(registry, longest);

    public long Id => id;

    /// <summary>The maximum request size that the server accepts, in bytes.</summary>
    public int LongestRequest { get; init; } = int.MaxValue;

    /// <summary>The window of this connection, in bytes: less than <see cref="Window"/> if the server has little memory.</summary>
    public int MaxInFlight { get; set; } = Window;

    /// <summary>The sequence number of the last message sent.</summary>
    public long Sent { get; private set; }

    /// <summary>The sequence number of the last message received.</summary>
    public long Received { get; private set; }

    /// <summary>Allocates the sequence number for the next message.</summary>
    public long Next() => ++Sent;

    public void Send(IActorRef to, IZabMessage message, IActorRef from) => _sender.Send(to, message, from);

    /// <summary>
    /// Accepts the next sequence number. False means that a message was lost, and the connection must be closed.
    /// </summary>
    public bool Accepts(long number)
    {
        if (number != Received + 1) return false;
        Received = number;
        return true;
    }

    /// <summary>Adds a part. Returns the message once it is complete, otherwise null.</summary>
    /// <exception cref="SerializationException">The parts are malformed.</exception>
    public object? Join(MessagePart part) => _parts.Add(part) switch
    {
        MessagePart => throw new SerializationException("A reassembled message must not be another part."),
        var whole => whole,
    };

    /// <summary>An upper bound on the encoded size of a request, reply or event, in bytes.</summary>
    public long Measure(IZabMessage content) => registry.Measure(content);

    /// <summary>True if the exact encoded size exceeds a limit.</summary>
    public bool IsLonger(IZabMessage content, long bytes) =>
        registry.Measure(content) > bytes && registry.Write(content).Length > bytes;
}
