using Akka.Configuration;
using Akka.Zab.Protocol;
using Akka.Zab.Sessions;

namespace Akka.Zab.Testing;

/// <summary>The settings of a member's actors among probes.</summary>
internal static class ProbeSettings
{
    /// <summary>Probes send no heartbeats, so the failover is slow. No size depends on the machine.</summary>
    public static Config Config { get; } =
        ConfigurationFactory.ParseString("akka.zab { failover-after = 60s, memory.available = 16GiB }");

    public static PeerSettings Peer { get; } = ZabSettings.Read(Config).Peer;

    public static SessionSettings Sessions { get; } = ZabSettings.Read(Config).Sessions;
}
