using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Remote;
using Akka.Zab.Client;
using Akka.Zab.Client.Remoting;
using Akka.Zab.Server.Configuration.Hocon;

namespace Akka.Zab.Server.Configuration;

/// <summary>The defaults of everything that a file may set: those of Akka.Zab and those of Akka.NET.</summary>
internal static class KnownSettings
{
    /// <summary>What remoting's transport reads beside Akka.NET's defaults; two are misspelt, as earlier versions had them.</summary>
    const string Transport = """
        akka.remote.dot-netty.tcp.ssl {
          authorities = ""
          revoked = ""
          certificate { flags = [], thumpbrint = "", use-thumprint-over-file = false }
        }
        """;

    static readonly Location _default = new("the defaults", 0, 0);

    static readonly Lazy<SectionSetting> _all = new(ReadAll);

    /// <summary>What stands at a path by default; null if nothing is known of it.</summary>
    public static Setting? Find(IReadOnlyList<string> path) => _all.Value.Find([.. path]);

    /// <summary>All of them, for Akka.NET.</summary>
    public static Config ToConfig() => _all.Value.ToConfig();

    static SectionSetting ReadAll()
    {
        var persistence = Assembly.Load("Akka.Persistence.Sql");
        Config[] all =
        [
            ConfigurationFactory.Default(),
            Resource("Akka.Remote.Configuration.Remote.conf", typeof(RemoteActorRefProvider).Assembly),
            ConfigurationFactory.ParseString(Transport),
            Resource("Akka.Cluster.Configuration.Cluster.conf", typeof(Cluster.Cluster).Assembly),
            Persistence.Persistence.DefaultConfig(),
            // The journal and the snapshots have whatever Akka.Persistence.Sql knows.
            Plugin(persistence, "persistence.conf", "akka.persistence.journal.sql", "journal"),
            Plugin(persistence, "snapshot.conf", "akka.persistence.snapshot-store.sql", "snapshots"),
            ZabClientSettings.Reference,
            ZabSettings.Reference,
        ];
        return all.Where(config => !config.IsEmpty).Select(config => (SectionSetting)From(config.Root)).Aggregate((below, above) => above.Over(below));
    }

    static Config Plugin(Assembly assembly, string resource, string path, string name) =>
        Resource($"Akka.Persistence.Sql.{resource}", assembly).GetValue(path)?.AtKey(name).Root.AtKey("zab").Root.AtKey("akka")
        ?? ConfigurationFactory.Empty;

    static Config Resource(string name, Assembly assembly) => AkkaInternal.Defaults(assembly, name, Console.Error.WriteLine);

    static Setting From(HoconValue value)
    {
        if (value.IsObject())
        {
            var section = SectionSetting.Empty(_default);
            foreach (var (name, item) in value.GetObject().Items) section.Items[name] = From(item);
            return section;
        }
        return value.Values.Any(element => element.IsArray())
            ? new ListSetting(_default, [.. value.GetArray().Select(From)])
            : new TextSetting(_default, value.GetString() ?? "");
    }
}
