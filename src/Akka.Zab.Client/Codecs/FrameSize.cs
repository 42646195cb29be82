using Akka.Actor;
using Akka.Configuration;

namespace Akka.Zab.Client.Codecs;

/// <summary>The <c>maximum-frame-size</c> of Akka.Remote's transport, which drops larger messages.</summary>
internal static class FrameSize
{
    /// <summary>The smallest value that Akka.Remote allows; assumed for a peer whose setting is unknown.</summary>
    public const int Least = 32_000;

    /// <summary>The space reserved for the envelope: actor paths, manifests and the header of a part.</summary>
    public const int Envelope = 2_048;

    private const int Default = 128_000;

    /// <summary>Returns an actor system's frame size in bytes; the smallest if it has several transports.</summary>
    public static int Of(ActorSystem system) => Of(system.Settings.Config);

    /// <summary>Returns the frame size in a configuration.</summary>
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
