using Akka.Actor;
using Google.Protobuf;

namespace Akka.Zab.Client.Remoting;

/// <summary>The identity that a peer claims in Akka.Remote's handshake, the first message on a connection.</summary>
/// <param name="Address">The address of the actor system.</param>
/// <param name="Uid">A number that changes each time the actor system starts.</param>
internal sealed record HandshakeOrigin(Address Address, ulong Uid)
{
    // Protobuf field numbers, from the outermost message inwards: instruction, handshake, origin address.
    private const int Instruction = 2, Handshake = 2, Origin = 1, OriginUid = 2, System = 1, Host = 2, Port = 3;

    /// <summary>Parses a handshake; returns null for any other message.</summary>
    public static HandshakeOrigin? Of(ReadOnlySpan<byte> message)
    {
        try
        {
            var handshake = Field(Field(ByteString.CopyFrom(message), Instruction), Handshake);
            var address = Field(handshake, Origin);
            if (address.IsEmpty) return null;
            var input = address.CreateCodedInput();
            var (system, host, port) = ("", "", 0);
            while (input.ReadTag() is var tag and not 0)
            {
                switch (WireFormat.GetTagFieldNumber(tag), WireFormat.GetTagWireType(tag))
                {
                    case (System, WireFormat.WireType.LengthDelimited):
                        system = input.ReadString();
                        break;
                    case (Host, WireFormat.WireType.LengthDelimited):
                        host = input.ReadString();
                        break;
                    case (Port, WireFormat.WireType.Varint):
                        port = (int)input.ReadUInt32();
                        break;
                    default:
                        input.SkipLastField();
                        break;
                }
            }
            var uid = Find(handshake.CreateCodedInput(), OriginUid, WireFormat.WireType.Fixed64)?.ReadFixed64() ?? 0;
            return host.Length > 0 && port > 0 ? new HandshakeOrigin(new Address("akka.tcp", system, host, port), uid) : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    // A repeated field counts as absent: Akka.Remote would merge its values, and so read another address.
    private static ByteString Field(ByteString message, int number)
    {
        var input = message.CreateCodedInput();
        return Find(input, number, WireFormat.WireType.LengthDelimited)?.ReadBytes() is { } value
            && Find(input, number, WireFormat.WireType.LengthDelimited) is null ? value : ByteString.Empty;
    }

    /// <summary>Returns a reader positioned at the value of a field; null if the field is absent.</summary>
    private static CodedInputStream? Find(CodedInputStream input, int number, WireFormat.WireType type)
    {
        while (input.ReadTag() is var tag and not 0)
        {
            if (tag == WireFormat.MakeTag(number, type)) return input;
            input.SkipLastField();
        }
        return null;
    }
}
