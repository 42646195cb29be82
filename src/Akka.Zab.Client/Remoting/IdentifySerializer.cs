using Akka.Actor;
using Akka.Remote;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Replaces <c>akka.actor.serializers.akka-misc</c>. It accepts <c>Identify</c>, its reply, actor references and the remote
/// watcher's heartbeats. It refuses everything else, including messages that stop an actor, and exceptions, which could be of any
/// .NET type.
/// </summary>
internal sealed class IdentifySerializer : SerializerWithStringManifest
{
    // An actor system without remoting also creates this serializer, but cannot create Akka.Remote's.
    private readonly Lazy<MiscMessageSerializer> _inner;
    private readonly Lazy<string[]> _accepted;

    /// <param name="system">The actor system.</param>
    public IdentifySerializer(ExtendedActorSystem system)
        : base(system)
    {
        _inner = new(() => new MiscMessageSerializer(system));
        _accepted = new(() => Array.ConvertAll<object, string>(
            [
                new Identify(null), new ActorIdentity(null, null), ActorRefs.Nobody, RemoteWatcher.Heartbeat.Instance,
                new RemoteWatcher.HeartbeatRsp(0),
            ],
            Manifest));
    }

    /// <summary>The identifier of the serializer that it replaces.</summary>
    public override int Identifier => 16;

    public override string Manifest(object o) => _inner.Value.Manifest(o);

    public override byte[] ToBinary(object obj) => _inner.Value.ToBinary(obj);

    public override object FromBinary(byte[] bytes, string manifest) =>
        _accepted.Value.Contains(manifest) ? _inner.Value.FromBinary(bytes, manifest) : Harmful.Instance;
}
