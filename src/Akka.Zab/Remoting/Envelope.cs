using Akka.Actor;

namespace Akka.Zab.Remoting;

/// <summary>The identifiers of serializers, as they appear on the wire.</summary>
internal static class SerializerId
{
    public const int Null = 0, Bytes = 4, Cluster = 5, Selection = 6, Misc = 16, Primitive = 17, SystemMessage = 22;
    public const int Client = 2181, Server = 2182;
}

/// <summary>A serialized message, not yet deserialized.</summary>
internal readonly record struct Payload(int Serializer, string Manifest, Proto Body)
{
    /// <summary>An empty byte array, which no actor acts on.</summary>
    public static Payload Empty { get; } = new(SerializerId.Bytes, "", default);

    public static Payload Read(Proto payload) => new(payload.Int32(2), payload[3].Text, payload[1]);

    public Proto Write() => Proto.Of(Proto.Field(1, Body), Proto.Field(2, Serializer), Proto.Field(3, Manifest));
}

/// <summary>A frame of Akka.Remote that carries a message to an actor.</summary>
/// <param name="Recipient">The actor's path, with its address.</param>
/// <param name="Sender">The same for the sender; null if there is none.</param>
/// <param name="Message">The message.</param>
/// <param name="Sequence">The sequence number of a system message, which must be acknowledged; otherwise null.</param>
internal readonly record struct Envelope(string Recipient, string? Sender, Payload Message, ulong? Sequence = null)
{
    /// <summary>The sequence number of a message that is not a system message.</summary>
    public const ulong NoSequence = ulong.MaxValue;

    /// <summary>The message itself, or the one inside if it is sent through an actor selection.</summary>
    public Payload Content => Message.Serializer == SerializerId.Selection ? Payload.Read(Message.Body[1]) : Message;

    /// <summary>Returns null for a control frame or a bare acknowledgement.</summary>
    /// <exception cref="InvalidDataException">The frame is malformed.</exception>
    public static Envelope? Read(Proto frame)
    {
        if (frame.Has(2) || !frame[1].Has(2)) return null;
        var envelope = frame[1][2];
        var sequence = envelope.Fixed(5);
        return new Envelope(
            envelope[1][1].Text, envelope.Has(4) ? envelope[4][1].Text : null, Payload.Read(envelope[2]),
            sequence == NoSequence ? null : sequence);
    }

    /// <summary>Writes all fields of an envelope but its message.</summary>
    public static Proto WriteEnds(string recipient, string? sender, ulong? sequence) => Proto.Of(
        Proto.Field(1, Proto.Field(1, recipient)), sender is null ? default : Proto.Field(4, Proto.Field(1, sender)),
        Proto.FixedField(5, sequence ?? NoSequence));

    public Proto Write() => Proto.Field(
        1, Proto.Field(2, Proto.Of(WriteEnds(Recipient, Sender, Sequence), Proto.Field(2, Message.Write()))));
}

/// <summary>The control frames of Akka.Remote.</summary>
internal static class ControlFrame
{
    private const int Associate = 1, ShuttingDown = 4;

    /// <summary>Ends an association without making the other side reconnect or warn.</summary>
    public static Proto Shutdown { get; } = Proto.Field(2, Proto.Field(1, ShuttingDown));

    /// <summary>The first frame of a connection.</summary>
    /// <param name="origin">The sender's address, with the transport's own scheme.</param>
    /// <param name="uid">Identifies this run of the sender's actor system.</param>
    public static Proto Handshake(Address origin, int uid) => Proto.Field(2, Proto.Of(
        Proto.Field(1, Associate),
        Proto.Field(2, Proto.Of(Proto.Field(1, Addresses.Write(origin)), Proto.FixedField(2, (ulong)uid)))));

    public static bool IsHandshake(Proto frame) => frame[2].Int32(1) == Associate;

    /// <summary>The uid that a handshake claims.</summary>
    public static ulong Uid(Proto handshake) => handshake[2][2].Fixed(2);

    /// <summary>The address that a handshake claims; null if the frame is not a handshake or the address is not valid.</summary>
    /// <exception cref="InvalidDataException">The frame is malformed.</exception>
    public static Address? Origin(Proto frame) => IsHandshake(frame) ? Addresses.Read(frame[2][2][1]) : null;
}
