using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;

namespace Akka.Zab.Tests.Hosting;

/// <summary>Settings that spell out the empty connection string, as a copy of <c>reference.conf</c> does.</summary>
[Trait("Tier", "System")]
public sealed class ExplicitDefaultsTests : IDisposable
{
    private const string Journal = "journal.connection-string = \"\"\n";
    private const string Snapshots = "snapshots.connection-string = \"\"\n";

    private readonly TestFolder _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(Journal, "")]
    [InlineData(Snapshots, "")]
    [InlineData(Journal + Snapshots, "journal.tag-write-mode = TagTable")]
    [InlineData(Journal + Snapshots, SharedPostgresTests.Unmodified)]
    public Task The_data_is_stored_in_the_folder(string defaults, string others) =>
        RestoreAndRestartAsync(Settings(defaults + others), Settings(others));

    [Fact]
    public Task A_copy_of_all_defaults_stores_the_data_in_the_folder() =>
        RestoreAndRestartAsync(Settings().WithFallback(ZabSettings.Reference), Settings());

    /// <summary>Creates a znode, whose parent must exist, in a member that runs only for that.</summary>
    private static async Task CreateAsync(Config config, string path, Stream? backup = null)
    {
        var system = ActorSystem.Create("zab", config);
        try
        {
            await Zab.Get(system).WhenServingAsync().WaitAsync(Hang.Limit);
            await using var client = await ZabClient.ConnectAsync(system, []);
            Assert.Equal(path, (await client.CreateAsync(path, [])).Path);
            if (backup is not null) await client.BackupAsync(backup);
        }
        finally
        {
            await system.Terminate().WaitAsync(Hang.Limit);
        }
    }

    /// <summary>A restore writes a snapshot, so that each start needs both stores.</summary>
    private async Task RestoreAndRestartAsync(Config config, Config withoutDefaults)
    {
        var backup = Path.Combine(_files.FullName, "zab.backup");
        await using (var file = File.Create(backup))
            await CreateAsync(Settings(folder: "lost"), "/a", file);

        await ZabBackups.RestoreAsync(config, backup);
        await CreateAsync(config, "/a/b");

        await CreateAsync(withoutDefaults, "/a/b/c");
    }

    private Config Settings(string more = "", string folder = "data") => ConfigurationFactory.ParseString($$"""
        {{FixtureSettings.MemberIn(Path.Combine(_files.FullName, folder))}}
        akka.zab {
          {{more}}
        }
        """);
}
