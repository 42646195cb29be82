using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Zab.Client.Codecs;

namespace Akka.Zab.Client;

/// <summary>
/// Serialises what Akka clients and servers say to each other, <see cref="IZabMessage"/>: a short name, then the fields as
/// Hyperion writes plain values. Nothing else passes it, in either direction; an application's own use of Hyperion is not
/// touched by it.
/// </summary>
/// <param name="system">The actor system.</param>
public sealed class ZabMessageSerializer(ExtendedActorSystem system) : HyperionSerializer(system)
{
    private readonly MessageRegistry _registry = ClientMessageRegistry.For(system);

    /// <summary>Stands on the wire for this serializer; the same in every release.</summary>
    public override int Identifier => 2181;

    /// <summary>The message as bytes.</summary>
    /// <param name="obj">The message.</param>
    /// <exception cref="ArgumentException">It is none that a client and a server exchange.</exception>
    public override byte[] ToBinary(object obj) => _registry.Write(obj);

    /// <summary>The message of these bytes.</summary>
    /// <param name="bytes">The bytes.</param>
    /// <param name="type">Not used: the bytes say what they are.</param>
    /// <exception cref="System.Runtime.Serialization.SerializationException">
    /// They make no sense, or are no message that a client and a server exchange.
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
