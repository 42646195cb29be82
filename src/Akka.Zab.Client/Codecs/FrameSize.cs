using Akka.Actor;
using Akka.Configuration;

namespace Akka.Zab.Client.Codecs;

/// <summary>How much Akka.Remote carries at once: <c>maximum-frame-size</c> of its transport. It drops what is larger.</summary>
internal static class FrameSize
{
    /// <summary>The least that Akka.Remote accepts as a setting: what a process has of which nothing else is known.</summary>
    public const int Least = 32_000;

    /// <summary>Room for what travels beside a message: the paths of sender and receiver, names, a part's numbers.</summary>
    public const int Envelope = 2_048;

    private const int Default = 128_000;

    /// <summary>That of an actor system, in bytes; the least of its transports if there are several.</summary>
    public static int Of(ActorSystem system) => Of(system.Settings.Config);

    /// <summary>The same, of an actor system that would have this configuration.</summary>
    public static int Of(Config config)
    {
        var least = int.MaxValue;
        foreach (var transport in config.GetStringList("akka.remote.enabled-transports", ["akka.remote.dot-netty.tcp"]))
        {
            var size = config.GetByteSize($"{transport}.maximum-frame-size", null) ?? Default;
            least = (int)Math.Min(least, Math.Max(size, Least));
        }
        return least;
    }
}
