using Akka.Actor;
using Google.Protobuf;

namespace Akka.Zab.Client.Remoting;

/// <summary>Who says that he is there, in the first message of Akka.Remote's protocol on a connection.</summary>
/// <param name="Address">The address of the actor system.</param>
/// <param name="Uid">A number that is another each time it is started.</param>
internal sealed record HandshakeOrigin(Address Address, ulong Uid)
{
    // The numbers of the fields, one within the other: the instruction, what it says of the handshake, the address.
    private const int Instruction = 2, Handshake = 2, Origin = 1, OriginUid = 2, System = 1, Host = 2, Port = 3;

    /// <summary>The actor system at the other end; null if the message is no handshake.</summary>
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
                switch (WireFormat.GetTagFieldNumber(tag))
                {
                    case System:
                        system = input.ReadString();
                        break;
                    case Host:
                        host = input.ReadString();
                        break;
                    case Port:
                        port = (int)input.ReadUInt32();
                        break;
                    default:
                        input.SkipLastField();
                        break;
                }
            }
            var uid = Find(handshake, OriginUid, WireFormat.WireType.Fixed64)?.ReadFixed64() ?? 0;
            return host.Length > 0 && port > 0 ? new HandshakeOrigin(new Address("akka.tcp", system, host, port), uid) : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static ByteString Field(ByteString message, int number) =>
        Find(message, number, WireFormat.WireType.LengthDelimited)?.ReadBytes() ?? ByteString.Empty;

    /// <summary>Stands before the value of a field; null if the message has none.</summary>
    private static CodedInputStream? Find(ByteString message, int number, WireFormat.WireType type)
    {
        var input = message.CreateCodedInput();
        while (input.ReadTag() is var tag and not 0)
        {
            if (tag == WireFormat.MakeTag(number, type)) return input;
            input.SkipLastField();
        }
        return null;
    }
}
