using System.Runtime.Versioning;
using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Tests.Journal;

namespace Akka.Zab.Tests.Hosting;

/// <summary>What real members do with damaged files.</summary>
[Trait("Tier", "System")]
public abstract class StorageRepairTests(CrashImage image)
{
    [Fact]
    public async Task A_damaged_member_moves_its_files_aside_warns_once_and_catches_up()
    {
        using var ensemble = new LocalEnsemble();
        await WriteAndStopAsync(ensemble);
        var journal = Path.Combine(ensemble.DataOf(2), "journal.db");
        CrashImage.FlipBit(journal, "the-value");
        var damaged = File.ReadAllBytes(journal);

        ensemble.Start(1);
        ensemble.Start(3);
        var repaired = ensemble.Servers[2] = ActorSystem.Create("zab", KeptLog.AddTo(ensemble.ConfigOf(2)));
        await AssertHasEverythingAsync(repaired);
        await ensemble.StopAsync(2);

        var aside = Assert.Single(Directory.GetDirectories(ensemble.DataOf(2), "damaged-*"));
        Assert.Equal(damaged, File.ReadAllBytes(Path.Combine(aside, "journal.db")));
        Assert.Contains(aside, Assert.Single(KeptLog.Of(repaired), static warning => warning.Contains("is damaged")));

        repaired = ensemble.Servers[2] = ActorSystem.Create("zab", KeptLog.AddTo(ensemble.ConfigOf(2)));
        await AssertHasEverythingAsync(repaired);
        await ensemble.StopAsync(2);
        Assert.DoesNotContain(KeptLog.Of(repaired), static warning => warning.Contains("is damaged"));
    }

    [Fact]
    public async Task Members_that_are_all_damaged_do_not_begin_an_empty_ensemble()
    {
        using var ensemble = new LocalEnsemble();
        await WriteAndStopAsync(ensemble);
        for (var id = 1; id <= 3; id++)
        {
            File.Delete(Path.Combine(ensemble.DataOf(id), "journal.db"));
            ensemble.Start(id);
            await VoteIsLostAsync(ensemble.Servers[id]);
            await ensemble.StopAsync(id);

            await using var stored = await StoredData.OpenAsync(ensemble.ConfigOf(id));
            Assert.Equal(VoteState.Lost, stored.History.Vote.With(stored.History.LastZxid));
        }
    }

    [Fact]
    public async Task A_forced_recovery_goes_back_to_what_is_readable_in_the_files_that_were_moved_aside()
    {
        using var ensemble = new LocalEnsemble();
        await WriteAndStopAsync(ensemble);
        SqliteRows.Of(
            $"Data Source={Path.Combine(ensemble.DataOf(2), "journal.db")};Pooling=False",
            "DELETE FROM journal WHERE ordering = (SELECT max(ordering) FROM journal)");
        Directory.Delete(ensemble.DataOf(1), recursive: true);
        ensemble.Start(2);
        await VoteIsLostAsync(ensemble.Servers[2]);
        await ensemble.StopAsync(2);

        await using (var stored = await StoredData.OpenAsync(ensemble.ConfigOf(2), salvages: true))
        {
            Assert.Contains("the readable part of the damaged files", stored.Damage);
            await stored.BeginAsync(new Jump());
        }

        ensemble.Start(2);
        ensemble.Start(1);
        await AssertHasEverythingAsync(ensemble.Servers[1]);
    }

    [Fact]
    public async Task A_single_server_whose_journal_needs_no_snapshot_is_told_to_move_the_damaged_snapshots_away()
    {
        var folder = Path.Combine(image.Folder(), "new");
        var system = ActorSystem.Create("zab", CrashImage.ConfigOf(folder));
        await using (var client = await ZabClient.ConnectAsync(system, []))
            await client.CreateAsync("/kept", "the-value"u8.ToArray());
        await system.Terminate();
        CrashImage.FlipBit(Path.Combine(folder, "snapshots.db"), "SQLite format");

        Assert.Contains("The journal has all the data", await FailureAsync(CrashImage.ConfigOf(folder)));

        foreach (var file in Directory.GetFiles(folder, "snapshots.db*"))
            File.Delete(file);
        system = ActorSystem.Create("zab", CrashImage.ConfigOf(folder));
        await AssertHasEverythingAsync(system);
        await system.Terminate();
    }

    [Fact]
    public async Task A_member_whose_shared_database_has_lost_rows_gives_up_its_vote_and_leaves_the_database_in_place()
    {
        using var ensemble = new LocalEnsemble();
        await WriteAndStopAsync(ensemble);
        var source = $"Data Source={Path.Combine(ensemble.DataOf(2), "journal.db")};Pooling=False";
        SqliteRows.Of(source, "CREATE TABLE orders (id INTEGER)");
        SqliteRows.Of(source, "DELETE FROM journal WHERE ordering > (SELECT max(ordering) - 2 FROM journal)");
        var config = ensemble.ConfigOf(2, $"journal.connection-string = \"{source}\"");

        var alone = ensemble.Servers[2] = ActorSystem.Create("zab", KeptLog.AddTo(config));
        await VoteIsLostAsync(alone);
        await ensemble.StopAsync(2);

        Assert.Single(KeptLog.Of(alone), static warning => warning.Contains("is damaged: the journal ends at row"));
        Assert.Empty(Directory.GetDirectories(ensemble.DataOf(2), "damaged-*"));
        await using (var stored = await StoredData.OpenAsync(config))
            Assert.Equal(VoteState.Lost, stored.History.Vote);
        ensemble.Start(1);
        ensemble.Start(3);
        await AssertHasEverythingAsync(ensemble.Servers[2] = ActorSystem.Create("zab", config));
    }

    [Fact]
    public async Task A_single_server_refuses_to_start_and_changes_nothing()
    {
        var folder = image.Folder();
        var log = CrashImage.TailIn(folder);
        CrashImage.FlipBit(log, "change-10");
        var before = File.ReadAllBytes(log);

        for (var attempt = 0; attempt < 2; attempt++)
        {
            var refusal = await FailureAsync(CrashImage.ConfigOf(folder));
            Assert.StartsWith($"The data in {folder} is damaged: row", refusal);
            Assert.Contains("zab begin", refusal);
            Assert.Contains("zab restore", refusal);
        }

        Assert.Equal(before, File.ReadAllBytes(log));
        Assert.Empty(Directory.GetDirectories(folder, "damaged-*"));
    }

    [Fact]
    public async Task A_journal_at_a_path_of_its_own_is_verified_too()
    {
        var (folder, elsewhere) = (image.Folder(crashed: false), image.Folder(crashed: false));
        var journal = Path.Combine(elsewhere, "journal.db");
        CrashImage.FlipBit(journal, "change-10");
        var config = CrashImage.ConfigOf(folder, $"akka.zab.journal.connection-string = \"Data Source={journal}\"");

        Assert.Contains("has a wrong checksum", await FailureAsync(config));
    }

    [Fact]
    public async Task An_empty_shared_journal_beside_snapshots_stops_a_single_server_that_has_no_mark()
    {
        var folder = image.Folder(crashed: false);
        var source = $"Data Source={Path.Combine(folder, "shared.db")};Pooling=False";
        SqliteRows.Of(source, "CREATE TABLE orders (id INTEGER)");
        File.Delete(Path.Combine(folder, "high-water-mark"));

        var failure = await FailureAsync(CrashImage.ConfigOf(folder, $"akka.zab.journal.connection-string = \"{source}\""));

        Assert.Contains("the journal is empty, but snapshots exist", failure);
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task New_data_is_private_and_a_folder_that_others_can_read_gets_a_warning()
    {
        const UnixFileMode ReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        var folder = Path.Combine(image.Folder(), "new");
        var system = ActorSystem.Create("zab", KeptLog.AddTo(CrashImage.ConfigOf(folder)));
        await Zab.Get(system).WhenServingAsync().WaitAsync(Hang.Limit);
        Assert.Equal(ReadWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(folder));
        Assert.Contains(Path.Combine(folder, "journal.db-wal"), Directory.GetFiles(folder));
        Assert.All(Directory.GetFiles(folder), static file => Assert.Equal(ReadWrite, File.GetUnixFileMode(file)));
        await system.Terminate();
        Assert.DoesNotContain(KeptLog.Of(system), static warning => warning.Contains("chmod"));

        File.SetUnixFileMode(folder, File.GetUnixFileMode(folder) | UnixFileMode.OtherRead | UnixFileMode.OtherExecute);
        system = ActorSystem.Create("zab", KeptLog.AddTo(CrashImage.ConfigOf(folder)));
        await Zab.Get(system).WhenServingAsync().WaitAsync(Hang.Limit);
        await system.Terminate();
        Assert.Single(KeptLog.Of(system), warning => warning.Contains($"chmod 700 {folder}"));
    }

    private static async Task<string?> FailureAsync(Config config)
    {
        var system = ActorSystem.Create("zab", config);
        var failure = await Zab.Get(system).WhenStopped.WaitAsync(Hang.Limit);
        await system.Terminate();
        return failure;
    }

    private static async Task WriteAndStopAsync(LocalEnsemble ensemble)
    {
        await ensemble.StartAllAsync();
        await using (var client = await ZabClient.ConnectAsync(ensemble.Servers[2], []))
            await client.CreateAsync("/kept", "the-value"u8.ToArray());
        for (var id = 1; id <= 3; id++)
        {
            await using var client = await ZabClient.ConnectAsync(ensemble.Servers[id], []);
            await client.SyncAsync();
        }

        for (var id = 1; id <= 3; id++)
            await ensemble.StopAsync(id);
    }

    /// <summary>Waits until a damaged member has recorded that its vote is lost, which resets its mark.</summary>
    private static async Task VoteIsLostAsync(ActorSystem system)
    {
        var member = Zab.Get(system);
        var mark = Path.Combine(member.Settings.DataFolder, "high-water-mark");
        await Poll.UntilAsync(
            () => HighWaterMark.Read(mark, member.Settings.ServerId) != member.Stores.Mark!.Initial,
            Hang.Limit, intervalMs: 10);
    }

    private static async Task AssertHasEverythingAsync(ActorSystem system)
    {
        await Zab.Get(system).WhenServingAsync().WaitAsync(Hang.Limit);
        await using var client = await ZabClient.ConnectAsync(system, []);
        Assert.Equal("the-value"u8.ToArray(), (await client.GetDataAsync("/kept")).Data);
    }

    public sealed class SmallPages(CrashImage image) : StorageRepairTests(image), IClassFixture<CrashImage>;

    public sealed class LargePages(LargePageImage image) : StorageRepairTests(image), IClassFixture<LargePageImage>;
}
