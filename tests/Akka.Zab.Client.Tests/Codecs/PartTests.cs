using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Zab.Client.Codecs;

namespace Akka.Zab.Client.Tests.Codecs;

public class PartTests
{
    private const int Room = FrameSize.Least - FrameSize.Envelope;

    private static readonly MessageRegistry Messages = new(null, ClientMessageRegistry.Formats);

    private readonly Postbox _postbox = new();
    private readonly PartSender _sender = new(Messages, 5);
    private readonly PartAssembler _assembler = new(Messages, 10 * Room);

    [Theory]
    [InlineData(0, 1)]
    [InlineData(Room - 200, 1)]
    [InlineData(Room, 2)]
    [InlineData((3 * Room) - 200, 3)]
    [InlineData(3 * Room, 4)]
    public void A_message_is_split_only_if_it_exceeds_the_frame(int bytes, int parts)
    {
        var message = Some(bytes);

        _sender.Send(_postbox, message, ActorRefs.Nobody);

        Assert.Equal(parts, _postbox.Arrived.Count);
        Assert.All(_postbox.Arrived, part => Assert.InRange(Messages.Write(part).Length, 1, FrameSize.Least - 1024));
        if (parts == 1) Assert.Same(message, _postbox.Arrived[0]);
        var arrived = Assert.IsType<SetData>(Assert.Single(parts == 1 ? _postbox.Arrived : Assemble()));
        Assert.Equal(message, arrived with { Data = message.Data });
        Assert.Equal(message.Data, arrived.Data);
    }

    [Fact]
    public void A_lost_part_drops_its_message_but_not_the_next_one()
    {
        for (var lost = 0; lost < 4; lost++)
        {
            _postbox.Arrived.Clear();
            _sender.Send(_postbox, Some(3 * Room), ActorRefs.Nobody);
            _postbox.Arrived.RemoveAt(lost);
            _sender.Send(_postbox, Some((3 * Room) + 1), ActorRefs.Nobody);
            var whole = Assert.IsType<SetData>(Assert.Single(Assemble()));
            Assert.Equal((3 * Room) + 1, whole.Data!.Length);
        }
    }

    [Fact]
    public void The_end_of_one_message_does_not_complete_another()
    {
        _sender.Send(_postbox, Some(2 * Room), ActorRefs.Nobody);
        _sender.Send(_postbox, Some(2 * Room), ActorRefs.Nobody);
        _postbox.Arrived.RemoveRange(1, 3);
        Assert.Empty(Assemble());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData((10 * Room) + 1)]
    [InlineData(int.MaxValue)]
    public void An_absurd_length_is_refused(int length) =>
        Assert.Throws<SerializationException>(() => _assembler.Add(new MessagePart(5, 1, 0, length, [1])));

    [Fact]
    public void Parts_beyond_the_declared_length_are_discarded()
    {
        Assert.Null(_assembler.Add(new MessagePart(5, 1, 0, 3, [1])));
        Assert.Null(_assembler.Add(new MessagePart(5, 1, 1, 3, [2, 3, 4])));
        Assert.Null(_assembler.Add(new MessagePart(5, 1, 1, 3, null!)));
    }

    private static SetData Some(int bytes)
    {
        var data = new byte[bytes];
        new Random(1).NextBytes(data);
        return new SetData("/a", data);
    }

    private List<object> Assemble()
    {
        var whole = new List<object>();
        foreach (var part in _postbox.Arrived)
            if (_assembler.Add((MessagePart)part) is { } message) whole.Add(message);
        return whole;
    }

    private sealed class Postbox : ICanTell
    {
        public List<object> Arrived { get; } = [];

        public void Tell(object message, IActorRef sender) => Arrived.Add(message);
    }
}
