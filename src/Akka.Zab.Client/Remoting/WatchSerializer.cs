using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Replaces <c>akka.actor.serializers.akka-system-msg</c>. It accepts the messages of remote death watch. It refuses those that
/// suspend, restart or stop an actor, and notifications that claim that a local actor has stopped.
/// </summary>
/// <param name="system">The actor system.</param>
internal sealed class WatchSerializer(ExtendedActorSystem system) : Serializer(system)
{
    // An actor system without remoting also creates this serializer, but cannot create Akka.Remote's.
    private readonly Lazy<SystemMessageSerializer> _inner = new(() => new SystemMessageSerializer(system));

    /// <summary>The identifier of the serializer that it replaces.</summary>
    public override int Identifier => 22;

    public override bool IncludeManifest => true;

    public override byte[] ToBinary(object obj) => _inner.Value.ToBinary(obj);

    public override object FromBinary(byte[] bytes, Type type)
    {
        if (type == typeof(Watch) || type == typeof(Unwatch)) return _inner.Value.FromBinary(bytes, type);
        return type == typeof(DeathWatchNotification)
            && _inner.Value.FromBinary(bytes, type) is DeathWatchNotification { Actor: not IActorRefScope { IsLocal: true } } remote
            ? remote
            : Harmful.Instance;
    }
}

/// <summary>The substitute for a refused message. Akka.Remote drops it in <c>untrusted-mode</c>.</summary>
internal sealed class Harmful : IPossiblyHarmful
{
    public static readonly Harmful Instance = new();
}
