using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Stands in the place of a serializer of Akka.NET's that makes whatever .NET type a peer names. This one makes none, and looks up
/// no name.
/// </summary>
/// <param name="system">The actor system.</param>
/// <param name="identifier">That of the one whose place it takes, so that what comes for it comes here.</param>
/// <param name="name">What it is called in the log.</param>
internal abstract class ClosedSerializer(ExtendedActorSystem system, int identifier, string name) : SerializerWithStringManifest(system)
{
    public override int Identifier => identifier;

    public override string Manifest(object o) => "";

    public override byte[] ToBinary(object obj) => throw new SerializationException(
        $"A {obj.GetType()} cannot be sent: Akka.NET's {name} is off, and akka.actor.serialization-bindings names no other serializer for it.");

    public override object FromBinary(byte[] bytes, string manifest) => throw new SerializationException(
        $"A message in Akka.NET's {name} is refused, because it could create objects of any .NET type.");
}

/// <summary>For <c>akka.actor.serializers.json</c>.</summary>
internal sealed class NoJsonSerializer : ClosedSerializer
{
    /// <param name="system">The actor system.</param>
    /// <param name="settings">Those of the other one; Akka.NET passes them on.</param>
    public NoJsonSerializer(ExtendedActorSystem system, Config settings) : this(system)
    {
    }

    public NoJsonSerializer(ExtendedActorSystem system) : base(system, 1, "JSON")
    {
    }
}

/// <summary>For <c>akka.actor.serializers.proto</c>, which makes an object before it looks whether it is a Protobuf message.</summary>
internal sealed class NoProtobufSerializer(ExtendedActorSystem system) : ClosedSerializer(system, 2, "Protobuf");

/// <summary>For <c>akka.actor.serializers.daemon-create</c>, by which a peer starts actors.</summary>
internal sealed class NoDeploymentSerializer(ExtendedActorSystem system) : ClosedSerializer(system, 3, "remote deployment");
