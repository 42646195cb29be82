using System.Text.Json;
using Akka.Configuration;
using Akka.Zab.Client;

namespace Akka.Zab.TestKit;

/// <summary>The settings that keep an application under test away from its real servers and their data.</summary>
internal static class ApplicationConfig
{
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
        {{(JoinsServers(config) ? TestCluster(config) : "")}}
        """);

    private static string TestCluster(Config config)
    {
        var extensions = config.GetStringList("akka.extensions", []).Append(typeof(ClusterJoin).AssemblyQualifiedName);
        return $"""
            akka.cluster.seed-nodes = []
            akka.cluster.zab-servers = []
            akka.extensions = {JsonSerializer.Serialize(extensions)}
            """;
    }

    /// <summary>True if the seed nodes are servers. Any others may be nodes that the test has started.</summary>
    private static bool JoinsServers(Config config)
    {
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
