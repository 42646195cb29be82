using System.Runtime.Serialization;
using Akka.Zab.Client.Codecs;

namespace Akka.Zab.Client.Tests.Codecs;

/// <summary>A request cannot be decoded into much more memory than it has on the wire.</summary>
public sealed class DecodedSizeTests
{
    private readonly MessageRegistry _registry = new(null, ClientMessageRegistry.Formats);

    [Fact]
    public void A_request_of_very_many_tiny_items_is_refused_even_in_several_lists()
    {
        string[] tiny = [.. Enumerable.Repeat("/", 50_000)];

        var bytes = _registry.Write(new SetWatches(0, tiny, tiny, tiny));

        Assert.Throws<SerializationException>(() => _registry.Read(bytes));
    }

    [Fact]
    public void Large_transactions_and_long_lists_of_short_names_are_decoded()
    {
        var numbers = Enumerable.Range(0, 300_000).ToArray();
        var multi = new Multi([.. numbers.Select(static number => new Delete($"/{number}"))]);
        var children = new ChildrenReply([.. numbers.Select(static number => $"{number}")], default);

        Assert.Equal(multi.Operations, ((Multi)_registry.Read(_registry.Write(multi))).Operations);
        Assert.Equal(children.Names, ((ChildrenReply)_registry.Read(_registry.Write(children))).Names);
    }

    [Fact]
    public void A_message_in_parts_of_one_byte_is_refused()
    {
        var assembler = new PartAssembler(_registry, 8 << 20);

        Assert.Throws<SerializationException>(() =>
        {
            for (var at = 0; at < 10_000; at++) assembler.Add(new MessagePart(1, 1, at, 8 << 20, [0]));
        });
    }
}
