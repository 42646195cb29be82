using System.Text.Json;
using Akka.Configuration;
using Akka.Remote;
using Akka.Util;
using Akka.Zab.Client;

namespace Akka.Zab.TestKit;

/// <summary>The settings that keep an application under test away from its real servers and their data.</summary>
internal static class ApplicationConfig
{
    /// <summary>The setting that is on if the test has taken away a node's seed nodes.</summary>
    public const string JoinsHosts = "akka.cluster.zab-join-test-hosts";

    private const string Detector = "akka.cluster.failure-detector.implementation-class";
    private const string Adapter = "zab-test";

    /// <summary>Returns what to put in front of the application's configuration.</summary>
    /// <param name="config">The application's complete configuration.</param>
    /// <param name="folder">An empty folder for an embedded member.</param>
    public static Config Overrides(Config config, string folder) => ConfigurationFactory.ParseString($$"""
        akka.zab {
          server-id = 1
          members = []
          join = []
          reconfig = off
          data-dir = {{JsonSerializer.Serialize(folder)}}
          backup.folder = ""
          journal { provider-name = "SQLite.MS", connection-string = "" }
          snapshots { provider-name = "SQLite.MS", connection-string = "" }
        }
        {{string.Join('\n', NodeSettings(config))}}
        """);

    /// <summary>True if the node is set up to let the ensemble decide who is downed.</summary>
    public static bool Evicts(Config config) =>
        config.GetStringList("akka.cluster.roles", []).Contains(ClusterNames.EvictingRole);

    private static IEnumerable<string> NodeSettings(Config config)
    {
        var extensions = config.GetStringList("akka.extensions", [])
            .Append(typeof(NodeRegistration).AssemblyQualifiedName);
        yield return $"akka.extensions = {JsonSerializer.Serialize(extensions)}";
        // An evicted host must not end the test's process.
        yield return "akka.coordinated-shutdown.exit-clr = off";
        // Akka.Remote keeps the quotes of an adapter's name that has a space.
        var provider = typeof(NodeTransport.Provider);
        yield return $"akka.remote.adapters.{Adapter} = \"{provider.FullName},{provider.Assembly.GetName().Name}\"";
        foreach (var transport in config.GetStringList("akka.remote.enabled-transports", ["akka.remote.dot-netty.tcp"]))
        {
            var key = $"{transport}.applied-adapters";
            yield return $"{key} = {JsonSerializer.Serialize(config.GetStringList(key, []).Prepend(Adapter))}";
        }
        if (config.GetString(Detector) is not { } name || Type.GetType(name) == typeof(PhiAccrualFailureDetector))
            yield return $"{Detector} = \"{typeof(InformedDetector).TypeQualifiedName()}\"";
        foreach (var timer in Evicts(config) ? ClusterTimers.Of(config) : []) yield return timer;
        if (!JoinsServers(config)) yield break;
        yield return $"""
            akka.cluster.seed-nodes = []
            {ClusterNames.ServersKey} = []
            {ClusterNames.AsksServersKey} = off
            {JoinsHosts} = on
            """;
    }

    /// <summary>True if the seed nodes are servers. Any others may be nodes that the test has started.</summary>
    private static bool JoinsServers(Config config)
    {
        if (config.GetBoolean(ClusterNames.AsksServersKey)) return true;
        var seeds = config.GetStringList("akka.cluster.seed-nodes", []);
        if (seeds.Count == 0) return false;
        if (config.GetStringList("akka.cluster.roles", []).Contains(ClusterNames.ApplicationRole)) return true;
        var members = config.HasPath("akka.zab.members") ? config.GetValue("akka.zab.members").GetArray() : [];
        return members.Select(static member => member.GetChildObject("address")?.GetString() ?? "")
            .Concat(config.GetStringList("akka.zab.join", []))
            .Concat(config.GetStringList("akka.zab.client.servers", []))
            .Select(Endpoint).Intersect(seeds.Select(Endpoint), StringComparer.OrdinalIgnoreCase).Any();
    }

    private static string Endpoint(string address) => address.Split('@')[^1].TrimEnd('/');
}
