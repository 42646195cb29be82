using Akka.Actor;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Stands in the place of Akka.Remote's serializer for its own messages to actors, <c>akka.actor.serializers.akka-misc</c>.
/// Questions who somebody is pass, and heartbeats. What kills an actor does not, nor an exception, which could be of any .NET
/// type.
/// </summary>
/// <param name="system">The actor system.</param>
internal sealed class IdentifySerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    // An actor system without remoting makes this serializer, too, and cannot make that one.
    private readonly Lazy<MiscMessageSerializer> _all = new(() => new MiscMessageSerializer(system));

    /// <summary>That of the one whose place it takes.</summary>
    public override int Identifier => 16;

    public override string Manifest(object o) => _all.Value.Manifest(o);

    public override byte[] ToBinary(object obj) => _all.Value.ToBinary(obj);

    // Identify and its answer, a reference to an actor, the heartbeat of who watches one and its answer.
    public override object FromBinary(byte[] bytes, string manifest) =>
        manifest is "ID" or "AID" or "AR" or "RWHB" or "RWHR" ? _all.Value.FromBinary(bytes, manifest) : Harmful.Instance;
}
