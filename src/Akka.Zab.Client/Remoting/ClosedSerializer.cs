using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Replaces an Akka.NET serializer that would instantiate any .NET type that a peer names. It refuses every message without
/// looking up a type.
/// </summary>
/// <param name="system">The actor system.</param>
/// <param name="identifier">The identifier of the serializer that it replaces.</param>
/// <param name="name">The name of the format, for error messages.</param>
internal abstract class ClosedSerializer(ExtendedActorSystem system, int identifier, string name) : SerializerWithStringManifest(system)
{
    public override int Identifier => identifier;

    public override string Manifest(object o) => "";

    public override byte[] ToBinary(object obj) => throw new SerializationException(
        $"A {obj.GetType()} cannot be sent: "
        + $"Akka.NET's {name} is off, and akka.actor.serialization-bindings names no other serializer for it.");

    public override object FromBinary(byte[] bytes, string manifest) => throw new SerializationException(
        $"A message in Akka.NET's {name} is refused, because it could create objects of any .NET type.");
}

/// <summary>Replaces <c>akka.actor.serializers.json</c>.</summary>
internal sealed class NoJsonSerializer : ClosedSerializer
{
    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings of the replaced serializer, which Akka.NET passes in.</param>
    public NoJsonSerializer(ExtendedActorSystem system, Config settings) : this(system)
    {
    }

    public NoJsonSerializer(ExtendedActorSystem system) : base(system, 1, "JSON")
    {
    }
}

/// <summary>
/// Replaces <c>akka.actor.serializers.proto</c>, which instantiates a type before it checks that it is a Protobuf message.
/// </summary>
internal sealed class NoProtobufSerializer(ExtendedActorSystem system) : ClosedSerializer(system, 2, "Protobuf");

/// <summary>Replaces <c>akka.actor.serializers.daemon-create</c>, which lets a peer start actors.</summary>
internal sealed class NoDeploymentSerializer(ExtendedActorSystem system) : ClosedSerializer(system, 3, "remote deployment");
