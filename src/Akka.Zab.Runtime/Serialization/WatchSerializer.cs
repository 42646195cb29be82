using Akka.Actor;
using Akka.Dispatch.SysMsg;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace Akka.Zab.Client.Remoting;

/// <summary>
/// Stands in the place of Akka.Remote's serializer for system messages, <c>akka.actor.serializers.akka-system-msg</c>. What
/// one process needs to watch actors of another passes. What suspends, restarts or ends an actor does not, nor what says that
/// one of this process has ended.
/// </summary>
/// <param name="system">The actor system.</param>
internal sealed class WatchSerializer(ExtendedActorSystem system) : Serializer(system)
{
    // An actor system without remoting makes this serializer, too, and cannot make that one.
    private readonly Lazy<SystemMessageSerializer> _all = new(() => new SystemMessageSerializer(system));

    /// <summary>That of the one whose place it takes.</summary>
    public override int Identifier => 22;

    public override bool IncludeManifest => true;

    public override byte[] ToBinary(object obj) => _all.Value.ToBinary(obj);

    public override object FromBinary(byte[] bytes, Type type)
    {
        if (type == typeof(Watch) || type == typeof(Unwatch)) return _all.Value.FromBinary(bytes, type);
        return type == typeof(DeathWatchNotification)
            && _all.Value.FromBinary(bytes, type) is DeathWatchNotification { Actor: not IActorRefScope { IsLocal: true } } elsewhere
            ? elsewhere
            : Harmful.Instance;
    }
}

/// <summary>What a process elsewhere may not say to an actor. Akka.Remote drops it in its <c>untrusted-mode</c>.</summary>
internal sealed class Harmful : IPossiblyHarmful
{
    public static readonly Harmful Instance = new();
}
