using Akka.Configuration;

namespace Akka.Zab.Hosting;

/// <summary>Settings that a member needs before remoting starts, which is too early for the extension to add them.</summary>
internal static class MemberRemoting
{
    /// <summary>Authenticates the connections between members.</summary>
    public static Config Adapter { get; } = ConfigurationFactory.ParseString(
        "akka.remote { adapters.zab-guard = \"Akka.Zab.Remoting.MemberAdapter,Akka.Zab\", dot-netty.tcp.applied-adapters = [zab-guard] }");
}
