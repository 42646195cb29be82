using System.ComponentModel;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Zab.Client.Codecs;

namespace Akka.Zab.Client;

/// <summary>
/// Serializes the <see cref="IZabMessage"/> messages between Akka clients and servers: a short name, followed by the
/// fields as Hyperion primitives. Rejects every other type in both directions, and does not affect the application's
/// own use of Hyperion.
/// </summary>
/// <param name="system">The actor system.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ZabMessageSerializer(ExtendedActorSystem system) : HyperionSerializer(system)
{
    private readonly MessageRegistry _registry = ClientMessageRegistry.For(system);

    /// <summary>The serializer id on the wire; the same in every release.</summary>
    public override int Identifier => 2181;

    /// <summary>Serializes a message.</summary>
    /// <param name="obj">The message.</param>
    /// <exception cref="ArgumentException">The object is not a message of the client protocol.</exception>
    public override byte[] ToBinary(object obj) => _registry.Write(obj);

    /// <summary>Deserializes a message.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="type">Ignored; the bytes contain the message's name.</param>
    /// <exception cref="System.Runtime.Serialization.SerializationException">
    /// The bytes are malformed, or not a message of the client protocol.
    /// </exception>
    public override object FromBinary(byte[] bytes, Type type) => _registry.Read(bytes);

    /// <summary>Adds the serializer and its binding to an actor system that does not have them.</summary>
    /// <param name="system">The actor system.</param>
    public static void Register(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        if (system.Settings.Config.HasPath("akka.actor.serializers.zab")) return;
        system.Settings.InjectTopLevelFallback(ConfigurationFactory.FromResource(
            "Akka.Zab.Client.reference.conf", typeof(ZabMessageSerializer).Assembly));
    }
}
