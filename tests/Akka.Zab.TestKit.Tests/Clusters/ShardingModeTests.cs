using System.Reflection;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Hosting;

namespace Akka.Zab.TestKit.Tests.Clusters;

/// <summary>Each store of sharding's state works with the default leases, through the coordinator's crash.</summary>
[Trait("Tier", "System")]
public sealed class ShardingModeTests
{
    private static readonly Config SqlDefaults = SqlResource("persistence").WithFallback(SqlResource("snapshot"));

    [Theory]
    [InlineData(StateStoreMode.Persistence, null)]
    [InlineData(StateStoreMode.Persistence, RememberEntitiesStore.Eventsourced)]
    [InlineData(StateStoreMode.DData, RememberEntitiesStore.DData)]
    [InlineData(StateStoreMode.DData, RememberEntitiesStore.Eventsourced)]
    public async Task Entities_move_and_remembered_ones_need_no_message(
        StateStoreMode mode, RememberEntitiesStore? remembers)
    {
        using var folder = new TestFolder();
        await using var ensemble = await TestEnsemble.StartAsync();
        await using var app = new Application(ensemble)
        {
            Shards = new ShardOptions
            {
                StateStoreMode = mode,
                RememberEntities = remembers is not null,
                RememberEntitiesStore = remembers,
            },
            Configure = akka => akka
                .AddHocon(StoresIn(folder), HoconAddMode.Prepend).AddHocon(SqlDefaults, HoconAddMode.Append),
        };
        await app.StartThreeAsync();

        await ensemble.CrashAsync(app[0]);

        await ensemble.WaitForClusterAsync();
        if (remembers is not null)
            await Poll.UntilAsync(() => Application.Entities.All(id => app.Instances[id] is not null), Hang.Limit);
        Assert.DoesNotContain(0, await app.AskAllAsync(2));
        Assert.Empty(app.Instances.Overlaps);
    }

    private static Config SqlResource(string name) =>
        ConfigurationFactory.FromResource($"Akka.Persistence.Sql.{name}.conf", Assembly.Load("Akka.Persistence.Sql"));

    private static string StoresIn(string folder)
    {
        var database = $"""
            provider-name = "SQLite.MS"
            connection-string = "Data Source={Path.Combine(folder, "events.db").Escaped()};Pooling=false"
            """;
        // Akka's durable store for distributed data does not run on the latest LightningDB.
        return $$"""
            akka.cluster.sharding.distributed-data.durable.keys = []
            akka.persistence {
              journal.plugin = akka.persistence.journal.sql
              journal.sql { {{database}} }
              snapshot-store.plugin = akka.persistence.snapshot-store.sql
              snapshot-store.sql { {{database}} }
            }
            """;
    }
}
