using Akka.Actor;
using Akka.Zab.Client.Remoting;

namespace Akka.Zab.Tests.Remoting;

/// <summary>Parsing the peer's identity from Akka.Remote's handshake.</summary>
public sealed class HandshakeOriginTests
{
    [Fact]
    public void A_handshake_names_the_actor_system_that_it_comes_from() => Assert.Equal(
        new HandshakeOrigin(new Address("akka.tcp", "zab", "h1", 4051), 0x0807060504030209), HandshakeOrigin.Of(Handshake(9)));

    [Theory]
    [InlineData("")]
    [InlineData("0A03010203")]
    [InlineData("12020804")]
    [InlineData("12FF")]
    [InlineData("FFFFFFFFFFFFFFFFFFFFFF")]
    public void Other_messages_have_no_origin(string message) =>
        Assert.Null(HandshakeOrigin.Of(Convert.FromHexString(message)));

    [Fact]
    public void A_handshake_with_two_origins_has_none() =>
        Assert.Null(HandshakeOrigin.Of([.. Handshake(1), .. Handshake(2)]));

    /// <summary>The handshake of an actor system with the given uid.</summary>
    internal static byte[] Handshake(byte uid)
    {
        // An instruction (2) of the kind ASSOCIATE (1 = 1) with a handshake (2): an origin (1) of system, host, port; a uid (2).
        byte[] origin = [0x0a, 3, (byte)'z', (byte)'a', (byte)'b', 0x12, 2, (byte)'h', (byte)'1', 0x18, 0xd3, 0x1f];
        byte[] handshake = [0x0a, (byte)origin.Length, .. origin, 0x11, uid, 2, 3, 4, 5, 6, 7, 8];
        byte[] instruction = [0x08, 1, 0x12, (byte)handshake.Length, .. handshake];
        return [0x12, (byte)instruction.Length, .. instruction];
    }
}
