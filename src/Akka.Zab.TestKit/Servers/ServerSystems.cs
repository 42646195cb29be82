using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Zab.Hosting;
using Akka.Zab.Journal;

namespace Akka.Zab.TestKit;

/// <summary>The actor systems of an ensemble's servers, and the temporary folder with their data.</summary>
internal sealed class ServerSystems : IAsyncDisposable
{
    /// <summary>The limit of every wait for servers. It is only reached if something is broken.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;

    /// <summary>The servers that are up, by id.</summary>
    public System.Collections.Concurrent.ConcurrentDictionary<int, ActorSystem> Running { get; } = [];

    /// <summary>The data folder of a server.</summary>
    public string DataOf(int id) => Path.Combine(_folder, $"{id}");

    /// <summary>Returns a new path for a folder that is deleted with the servers' data.</summary>
    public string UnusedFolder() => Path.Combine(_folder, Path.GetRandomFileName());

    /// <summary>The settings that give a server its id and its data folder.</summary>
    public Config IdentityOf(int id) =>
        ConfigurationFactory.ParseString($$"""akka.zab { server-id = {{id}}, data-dir = "{{DataOf(id).Replace('\\', '/')}}" }""");

    /// <summary>Creates the actor system of a server. Blocks while it starts.</summary>
    public ActorSystem Start(int id, Config config, params Setup[] setups) =>
        Running[id] = ActorSystem.Create("zab", ActorSystemSetup.Create([BootstrapSetup.Create().WithConfig(config), .. setups]));

    /// <summary>Terminates a server, and keeps its data.</summary>
    public Task StopAsync(int id) => Running.TryRemove(id, out var system) ? system.Terminate().WaitAsync(Timeout) : Task.CompletedTask;

    /// <summary>Terminates all servers, and deletes their data.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Running.Keys.Select(StopAsync)).ConfigureAwait(false);
        if (!Directory.Exists(_folder)) return;
        // Pooled connections would keep the files open for the life of the process.
        foreach (var file in Directory.GetFiles(_folder, "*.db", SearchOption.AllDirectories))
            ConnectionPool.Close(SqliteFile.ConnectionString(file));
        Directory.Delete(_folder, recursive: true);
    }
}
