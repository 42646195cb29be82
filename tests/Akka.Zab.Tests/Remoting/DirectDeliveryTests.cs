using Akka.Actor;
using Akka.Remote.Transport;
using Akka.Zab.Protocol;
using Akka.Zab.Remoting;
using Envelope = Akka.Zab.Remoting.Envelope;

namespace Akka.Zab.Tests.Remoting;

/// <summary>Which frames skip Akka.Remote's actors, and which of them skip the filter too.</summary>
public sealed class DirectDeliveryTests : IHandleEventListener, IDisposable
{
    private const string Peer = "akka.tcp://app@127.0.0.1:1/system/zab/peer#7";
    private const string Other = "akka.tcp://app@127.0.0.1:2/system/zab/peer#8";

    private static readonly Payload Ack = new(
        SerializerId.Server, "ack/1", new Proto(ServerMessageRegistry.Messages.WriteBody(new Ack(1, 2, 3))));

    private readonly ActorSystem _system = ActorSystem.Create("app", "akka.loglevel = OFF");
    private readonly List<Proto> _relayed = [];
    private readonly DirectDelivery _delivery;

    public DirectDeliveryTests() => _delivery = new DirectDelivery(
        new PortGuard(
            _system, null!, new Address("tcp", "app", "127.0.0.1", 1), ServerSecrets.None, MemberFilter.Check),
        this);

    public void Dispose() => _system.Dispose();

    void IHandleEventListener.Notify(IHandleEvent ev) => _relayed.Add(new Proto(((InboundPayload)ev).Payload.Memory));

    [Fact]
    public void Only_a_server_message_between_two_actors_that_the_filter_has_passed_skips_it()
    {
        var known = new Envelope(Peer, Other, Ack);
        Assert.False(_delivery.TryDeliverKnown(known.Write()));
        Assert.True(_delivery.TryDeliver(known.Write()));

        Assert.True(_delivery.TryDeliverKnown(known.Write()));
        Envelope[] others =
        [
            known with { Sender = "akka.tcp://app@127.0.0.1:3/system/zab/peer#8" },
            known with { Sender = null },
            known with { Recipient = "akka.tcp://app@127.0.0.1:1/system/zab/replica#7" },
            known with { Sequence = 1 },
            known with { Message = Ack with { Serializer = SerializerId.Client } },
        ];
        Assert.All(others, other => Assert.False(_delivery.TryDeliverKnown(other.Write())));
        Assert.False(_delivery.TryDeliverKnown(Proto.Of(known.Write(), ControlFrame.Shutdown)));
        Assert.Empty(_relayed);
    }

    [Fact]
    public void Other_recipients_and_unreadable_messages_are_left_to_Akka_Remote()
    {
        Envelope[] others =
        [
            new("akka.tcp://app@127.0.0.1:1/user/zab/peer", Other, Ack),
            new(Peer, Other, Payload.Empty),
            new(Peer, Other, Ack with { Manifest = "ack/99" }),
            new(Peer, Other, Ack with { Body = new Proto(Ack.Body.Bytes[..3]) }),
        ];

        Assert.All(others, other => Assert.False(_delivery.TryDeliver(other.Write())));
    }

    [Fact]
    public void An_acknowledgement_of_system_messages_on_a_link_frame_reaches_Akka_Remote()
    {
        var acknowledgement = Proto.Field(1, Proto.FixedField(1, 42));
        var frame = Proto.Field(1, Proto.Of(acknowledgement, new Envelope(Peer, Other, Ack).Write()[1]));

        Assert.True(_delivery.TryDeliver(frame));
        Assert.True(_delivery.TryDeliverKnown(frame));

        Assert.Equal(2, _relayed.Count);
        Assert.All(_relayed, bare => Assert.Equal(acknowledgement.Bytes.ToArray(), bare[1].Bytes.ToArray()));
    }
}
