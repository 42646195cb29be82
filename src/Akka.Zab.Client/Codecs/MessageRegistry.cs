using System.Collections.Frozen;
using System.Runtime.Serialization;
using Akka.Actor;

namespace Akka.Zab.Client.Codecs;

/// <summary>
/// The messages of one conversation between processes. What is not in it is neither sent nor taken: no name of a .NET
/// type travels, and none is looked up.
/// </summary>
/// <param name="system">Where the actors that messages refer to are looked up; null if no message refers to one.</param>
/// <param name="formats">Each kind of message.</param>
internal sealed class MessageRegistry(ExtendedActorSystem? system, IReadOnlyList<MessageFormat> formats)
{
    private readonly FrozenDictionary<Type, MessageFormat> _byType = formats.ToFrozenDictionary(static format => format.Type);
    private readonly FrozenDictionary<string, MessageFormat> _byName = formats.ToFrozenDictionary(static format => format.Name);

    public ExtendedActorSystem? System => system;

    /// <summary>How a message travels.</summary>
    /// <exception cref="ArgumentException">It does not belong to this conversation.</exception>
    public MessageFormat Of(object message) => _byType.TryGetValue(message.GetType(), out var format)
        ? format
        : throw new ArgumentException($"A {message.GetType().Name} is no message of this conversation.");

    /// <summary>What travels under a name.</summary>
    /// <exception cref="SerializationException">Nothing does.</exception>
    public MessageFormat Named(string name) => _byName.TryGetValue(name, out var format)
        ? format
        : throw new SerializationException($"This program knows no message \"{name}\" here.");

    /// <summary>No fewer bytes than the message has as bytes. Cheap.</summary>
    public long Measure(object message) => FieldCodec.Measure(this, Of(message), message);

    /// <summary>The message with its name, as bytes.</summary>
    public byte[] Write(object message) => FieldCodec.Write(this, Of(message), message, named: true);

    /// <summary>The message of the bytes that <see cref="Write(object)"/> made.</summary>
    /// <exception cref="SerializationException">They make no sense, or nothing travels under that name.</exception>
    public object Read(byte[] bytes) => FieldCodec.Read(this, null, bytes);

    /// <summary>The message without its name, which travels beside it.</summary>
    public byte[] WriteBody(object message) => FieldCodec.Write(this, Of(message), message, named: false);

    /// <summary>The message of a name and the bytes that <see cref="WriteBody"/> made.</summary>
    /// <exception cref="SerializationException">They make no sense, or nothing travels under that name.</exception>
    public object ReadBody(string name, byte[] bytes) => FieldCodec.Read(this, Named(name), bytes);
}
