using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Server.Logs;

namespace Akka.Zab.Server.Configuration;

/// <summary>What a server needs besides the settings that it is given.</summary>
internal static class ServerConfig
{
    /// <summary>The embedded <c>defaults.conf</c>.</summary>
    const string Defaults = "Akka.Zab.Server.defaults.conf";

    /// <summary>
    /// What every server has, whatever its file says: the program sees to signals and to the end of the process, and its
    /// exit code says how it ended. A cluster that removes the server does not stop it.
    /// </summary>
    const string Fixed = """
        akka.coordinated-shutdown { run-by-clr-shutdown-hook = off, exit-clr = off }
        akka.cluster.run-coordinated-shutdown-when-down = off
        """;

    /// <summary>
    /// Where one of these is given, other actor systems are to reach a server that has no other members; otherwise it opens
    /// no port for them.
    /// </summary>
    static readonly string[] _remoting =
    [
        "akka.actor.provider", "akka.cluster.seed-nodes", "akka.remote.enabled-transports",
        .. from key in (string[])["hostname", "port", "public-hostname", "public-port"] select $"akka.remote.dot-netty.tcp.{key}",
    ];

    /// <summary>
    /// Adds the defaults, and what follows from the list of members: the address of this server, and the seed nodes of
    /// the cluster, which are the members.
    /// </summary>
    public static Config Complete(Config config, ZabSettings settings)
    {
        var complete = ConfigurationFactory.ParseString(Fixed)
            .WithFallback(config)
            .WithFallback(settings.Log.IsJson ? ConfigurationFactory.ParseString(JsonLogger.Settings) : ConfigurationFactory.Empty)
            .WithFallback(ConfigurationFactory.FromResource(Defaults, typeof(ServerConfig).Assembly))
            .WithFallback(ConfigurationFactory.FromResource(
                "Akka.Zab.Client.reference.conf", typeof(ZabMessageSerializer).Assembly))
            .WithFallback(ZabSettings.Messages);
        complete = complete.WithFallback(SchedulerTick(settings));
        if (settings.Self.Address is null && !_remoting.Any(config.HasPath))
            return ConfigurationFactory.ParseString("akka.actor.provider = local").WithFallback(complete);
        complete = Guard(config).WithFallback(complete).WithFallback(FailureDetectors(settings));
        if (settings.Self.Address is not { } self) return complete;
        // A server that is to join an ensemble joins its cluster, too; itself it would found one.
        var nodes = settings.Join.Count > 0 ? settings.Join : [.. settings.Members.Select(member => member.Address!)];
        var seeds = string.Join(", ", nodes.Select(address => $"\"{address}\""));
        complete = complete.WithFallback(ConfigurationFactory.ParseString(
            $$"""
            akka.remote.dot-netty.tcp { hostname = "{{self.Host}}", port = {{self.Port}} }
            akka.cluster.seed-nodes = [{{seeds}}]
            """));
        // Who listens on every address is known by the one that the list of members has.
        return complete.GetString("akka.remote.dot-netty.tcp.hostname") is "0.0.0.0" or "::"
            ? complete.WithFallback(ConfigurationFactory.ParseString(
                $"akka.remote.dot-netty.tcp.public-hostname = \"{self.Host}\""))
            : complete;
    }

    /// <summary>
    /// Applies the adapter that authenticates connections and filters messages, whichever transport and other adapters are set.
    /// The last in the list is the nearest to the transport.
    /// </summary>
    static Config Guard(Config config)
    {
        var applied =
            from transport in config.GetStringList("akka.remote.enabled-transports", ["akka.remote.dot-netty.tcp"])
            let key = $"{transport}.applied-adapters"
            let others = config.GetStringList(key, []).Where(name => name != "zab-guard").Select(name => $"\"{name}\", ")
            select $"{key} = [{string.Concat(others)}zab-guard]";
        // Akka.Remote cannot load an adapter whose type name has a space.
        return ConfigurationFactory.ParseString($"""
            akka.remote.adapters.zab-guard = "Akka.Zab.Remoting.ServerAdapter,Akka.Zab"
            {string.Join('\n', applied)}
            """);
    }

    /// <summary>
    /// How late the scheduler may be, so that an idle server does several things at once. All that the ensemble measures is a
    /// part of <c>tick-time</c>.
    /// </summary>
    static Config SchedulerTick(ZabSettings settings) => ConfigurationFactory.ParseString(
        $"akka.scheduler.tick-duration = {Math.Clamp(settings.TickMs / 20, 10, 100)}ms");

    /// <summary>
    /// Neither the cluster nor remoting gives a silent server up before the ensemble does. The cluster's own heartbeats are
    /// a good part of what an idle server does, so they come no more often than that needs.
    /// </summary>
    static Config FailureDetectors(ZabSettings settings)
    {
        var silence = (long)settings.TickMs * settings.Peer.SyncLimit;
        return ConfigurationFactory.ParseString($"""
            akka.cluster.failure-detector.heartbeat-interval = {Math.Clamp(silence / 5, 1_000, 5_000)}ms
            akka.cluster.failure-detector.acceptable-heartbeat-pause = {Math.Max(silence, 3_000)}ms
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = {Math.Max(silence, 120_000)}ms
            """);
    }
}
