using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Zab.Client.Codecs;

/// <summary>
/// One end of the connection between an Akka client and its session in another process. Akka.Remote may lose messages without
/// telling anyone, and drops what is larger than a frame. So each message has a number, and a connection is in order or over;
/// and those that are too large are cut.
/// </summary>
/// <param name="id">
/// What both ends know the connection by. The server has drawn it: nobody else can speak on the connection.
/// </param>
/// <param name="registry">What both ends understand.</param>
/// <param name="frame">The smaller of both sides' <c>maximum-frame-size</c>, in bytes.</param>
/// <param name="longest">The longest message to take, in bytes.</param>
internal sealed class ClientLink(long id, MessageRegistry registry, int frame, int longest)
{
    /// <summary>About how much goes into one message, in bytes.</summary>
    public const int Batch = 1 << 20;

    /// <summary>
    /// How many bytes may be under way in one direction, so that a slow network or receiver fills nobody's memory. A single
    /// message always may.
    /// </summary>
    public const int Window = 8 << 20;

    /// <summary>The longest reply, in bytes.</summary>
    public const int LongestReply = 512 << 20;

    private readonly PartSender _sender = new(registry, id) { Frame = frame };
    private readonly PartAssembler _parts = new(registry, longest);

    public long Id => id;

    /// <summary>The longest request that the server takes, in bytes.</summary>
    public int LongestRequest { get; init; } = int.MaxValue;

    /// <summary>The window of this connection, in bytes: less than <see cref="Window"/> if the server has little memory.</summary>
    public int MaxInFlight { get; set; } = Window;

    /// <summary>The number of the last message that was sent.</summary>
    public long Sent { get; private set; }

    /// <summary>The number of the last message that has come.</summary>
    public long Received { get; private set; }

    /// <summary>The number of the next message to send.</summary>
    public long Next() => ++Sent;

    public void Send(IActorRef to, IZabMessage message, IActorRef from) => _sender.Send(to, message, from);

    /// <summary>Whether a message is the next one. If not, one was lost, and the connection is of no use any more.</summary>
    public bool Accepts(long number)
    {
        if (number != Received + 1) return false;
        Received = number;
        return true;
    }

    /// <summary>Takes a part of a message; returns the message if it is complete by that, otherwise null.</summary>
    /// <exception cref="SerializationException">What has come makes no sense.</exception>
    public object? Join(MessagePart part) => _parts.Add(part) switch
    {
        MessagePart => throw new SerializationException("A part of a message is no message."),
        var whole => whole,
    };

    /// <summary>About how many bytes a request, a reply or an event takes; never fewer than it does.</summary>
    public long Measure(IZabMessage content) => registry.Measure(content);

    /// <summary>Whether it takes more bytes than that.</summary>
    public bool IsLonger(IZabMessage content, long bytes) =>
        registry.Measure(content) > bytes && registry.Write(content).Length > bytes;
}
