using System.Runtime.Serialization;
using Akka.Zab.Client.Codecs;

namespace Akka.Zab.Client.Tests.Codecs;

public class MessageRegistryTests
{
    private sealed record Before(int Count, Inner? Part);

    private sealed record After(int Count, Inner? Part, string? Text, IReadOnlyList<string>? More);

    private sealed record Inner(long Number)
    {
        public string? Text { get; init; }
    }

    private sealed record Nested(int Depth, Nested? In);

    private static readonly MessageRegistry Earlier = new(null,
    [
        MessageFormat.Of<Before>("it/1", (f, m) => new(f.Int32(m.Count), f.Message(m.Part!))),
        MessageFormat.Of<Inner>("inner/1", (f, m) => new(f.Int64(m.Number))),
        MessageFormat.Of<Nested>("nested/1", (f, m) => new(f.Int32(m.Depth), f.Message(m.In!))),
    ]);

    private static readonly MessageRegistry Later = new(null,
    [
        MessageFormat.Of<After>("it/1", (f, m) => new(
            f.Int32(m.Count), f.Message(m.Part!), f.TextOrNull(m.Text), f.List(m.More!, static (f, text) => f.Text(text)))),
        MessageFormat.Of<Inner>("inner/1", (f, m) => new(f.Int64(m.Number)) { Text = f.TextOrNull(m.Text) }),
    ]);

    [Fact]
    public void A_reader_skips_the_fields_that_it_does_not_know()
    {
        var bytes = Later.Write(new After(7, new Inner(8) { Text = "new" }, "new", ["a", "b"]));
        Assert.Equal(new Before(7, new Inner(8)), Earlier.Read(bytes));
    }

    [Fact]
    public void A_reader_uses_the_default_for_a_missing_field()
    {
        var message = Assert.IsType<After>(Later.Read(Earlier.Write(new Before(7, new Inner(8)))));
        Assert.Equal((7, new Inner(8), null), (message.Count, message.Part, message.Text));
        Assert.Empty(message.More!);
    }

    [Fact]
    public void A_name_that_is_not_in_the_registry_is_refused()
    {
        var registry = new MessageRegistry(null, [MessageFormat.Of<Inner>("other/1", (f, m) => new(f.Int64(m.Number)))]);
        var refusal = Assert.Throws<SerializationException>(() => Earlier.Read(registry.Write(new Inner(1))));
        Assert.Contains("other/1", refusal.Message);
        Assert.Throws<SerializationException>(() => Earlier.ReadBody("other/1", default));
    }

    [Fact]
    public void Messages_that_are_nested_too_deeply_are_refused()
    {
        var message = new Nested(0, null);
        for (var i = 0; i < 6; i++) message = new Nested(i, message);
        Assert.Equal(message, Earlier.Read(Earlier.Write(message)));
        for (var i = 0; i < 1000; i++) message = new Nested(i, message);
        var bytes = Earlier.Write(message);
        Assert.Throws<SerializationException>(() => Earlier.Read(bytes));
    }

    [Fact]
    public void Corrupted_bytes_yield_a_message_or_a_serialization_error()
    {
        var random = new Random(1);
        foreach (var message in ZabMessageSerializerTests.Messages)
        {
            if (message is Connected) continue;
            var registry = new MessageRegistry(null, ClientMessageRegistry.Formats);
            var bytes = registry.Write(message);
            for (var i = 0; i < 300; i++)
            {
                var changed = bytes[..random.Next(Math.Max(1, bytes.Length - 20), bytes.Length + 1)];
                for (var n = random.Next(4); n > 0; n--) changed[random.Next(changed.Length)] = (byte)random.Next(256);
                try
                {
                    registry.Read(changed);
                }
                catch (SerializationException)
                {
                    // The expected failure: no other exception type, and no oversized allocation.
                }
            }
        }
    }
}
